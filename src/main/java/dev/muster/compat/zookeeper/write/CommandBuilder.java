package dev.muster.compat.zookeeper.write;

import dev.muster.compat.zookeeper.model.CuratorInstances;
import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.compat.zookeeper.model.ZnodeException;
import dev.muster.compat.zookeeper.model.ZnodePaths;
import dev.muster.compat.zookeeper.model.ZnodeSession;
import dev.muster.compat.zookeeper.model.ZnodeStat;
import dev.muster.compat.zookeeper.write.ZnodeTransaction.Result;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Event;
import dev.muster.store.core.Guard;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.RejectedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Collects a transaction's guards and changes, and maps the reply back to its operations. */
final class CommandBuilder {
  private static final Logger LOG = Logger.getLogger(CommandBuilder.class);

  /** Derives the error code from the state machine's reason. */
  static final int CODE_FROM_REJECTION = 0;

  private final ZnodeSession session;
  private final List<Guard> guards = new ArrayList<>();
  private final List<Change> changes = new ArrayList<>();

  /**
   * The origin of each guard and then of each change, in the order that a rejection's index uses.
   */
  private final List<Origin> origins = new ArrayList<>();

  /** The guards added by {@link #requireOnce}, by the node they check. */
  private final Map<Path, Set<Guard>> guardsByNode = new HashMap<>();

  private int operations;
  private boolean failed;

  private record Origin(int operation, int errorCode) {}

  CommandBuilder(ZnodeSession session) {
    this.session = session;
    require(session.guard());
  }

  /** Adds an operation. Operations after an invalid one are only counted. */
  void addOperation(Runnable build) {
    operations++;
    try {
      if (!failed) {
        build.run();
      }
    } catch (ZnodeException invalid) {
      fail(invalid.code(), invalid);
    } catch (InvalidInstanceException | LimitExceededException invalid) {
      fail(KeeperCode.BAD_ARGUMENTS, invalid);
    } catch (MusterException quotaExceeded) {
      fail(KeeperCode.QUOTA_EXCEEDED, quotaExceeded);
    }
  }

  int currentOperation() {
    return operations - 1;
  }

  /**
   * Fails the operation with a guard that never holds, so that the failure of an earlier guard
   * takes precedence.
   */
  private void fail(int code, RuntimeException cause) {
    LOG.debugf("session %x: %s", session.id(), cause.getMessage());
    require(new Guard.Absent(Path.ROOT), code);
    failed = true;
  }

  void require(Guard guard) {
    require(guard, CODE_FROM_REJECTION);
  }

  /** Adds a condition that is evaluated after the changes added so far. */
  void require(Guard guard, int errorCode) {
    if (changes.isEmpty() && guards.size() < Limits.TRANSACTION_GUARDS_MAX) {
      guards.add(guard);
    } else {
      changes.add(new Change.Require(guard));
    }
    origins.add(new Origin(operations - 1, errorCode));
  }

  /**
   * Adds a guard once per node, until this transaction deletes the node. Repeating it for each
   * operation of a multi would exceed the transaction's limits.
   */
  void requireOnce(Path node, Guard guard, int errorCode) {
    if (guardsByNode.computeIfAbsent(node, first -> new HashSet<>()).add(guard)) {
      require(guard, errorCode);
    }
  }

  /** Adds a change of the current operation, whose result is that of its last change. */
  void add(Change change) {
    changes.add(change);
    origins.add(new Origin(operations - 1, CODE_FROM_REJECTION));
    if (change instanceof Change.Delete) {
      guardsByNode.remove(change.path());
    }
  }

  Command.Transact build() {
    return new Command.Transact(guards, changes);
  }

  /**
   * Returns the results if the first condition after the session guard is a permission denial,
   * otherwise null.
   */
  @Nullable List<Result> denied() {
    return failed && origins.size() == 2 && origins.get(1).errorCode() == KeeperCode.NO_AUTH
        ? errors(origins.get(1).operation(), KeeperCode.NO_AUTH)
        : null;
  }

  /** Returns the results of a rejected command, or throws if the session has ended or moved. */
  List<Result> rejected(Reply.Rejected reply) {
    LOG.debugf("session %x: %s", session.id(), reply.detail());
    if (reply.index() == 0 || reply.reason() == RejectionReason.NO_SESSION) {
      throw new RejectedException(reply);
    }
    Origin origin = origins.get(reply.index());
    return errors(
        origin.operation(),
        origin.errorCode() == CODE_FROM_REJECTION
            ? KeeperCode.of(reply.reason())
            : origin.errorCode());
  }

  private List<Result> errors(int failedOperation, int code) {
    List<Result> results = new ArrayList<>(operations);
    for (int i = 0; i < operations; i++) {
      int other = i < failedOperation ? KeeperCode.OK : KeeperCode.RUNTIME_INCONSISTENCY;
      results.add(new Result(false, i == failedOperation ? code : other, "", null));
    }
    return results;
  }

  /** Returns the results of an applied command, given the event of each change. */
  List<Result> applied(State state, Reply.Done reply, Iterator<Event> events) {
    List<Result> results = new ArrayList<>(Collections.nCopies(operations, Result.CHECKED));
    for (int i = 0; i < changes.size(); i++) {
      if (!(changes.get(i) instanceof Change.Require)) {
        Reply.ChangeResult outcome = reply.results().get(i);
        ZnodeStat stat =
            events.hasNext()
                ? ZnodeStat.of(CuratorInstances.render(state, outcome.path(), events.next().node()))
                : approximateStat(outcome, changes.get(i).data());
        String path = ZnodePaths.toClient(outcome.path()).toString();
        results.set(
            origins.get(guards.size() + i).operation(),
            new Result(true, KeeperCode.OK, path, stat));
      }
    }
    return results;
  }

  /**
   * Builds a stat without the number of children, for when a snapshot install has discarded the
   * events.
   */
  private static @Nullable ZnodeStat approximateStat(
      Reply.ChangeResult outcome, @Nullable Bytes data) {
    return outcome.stat() == null
        ? null
        : new ZnodeStat(outcome.stat(), data == null ? 0 : data.length(), 0);
  }
}
