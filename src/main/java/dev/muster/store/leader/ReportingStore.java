package dev.muster.store.leader;

import dev.muster.store.core.Command;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.WhenFull;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;

/**
 * Wraps the store for leader tasks, which have no caller to see an error. Counts their rejected
 * commands and logs each reason at most once a minute.
 */
public final class ReportingStore extends ForwardingStore {
  private static final Logger LOG = Logger.getLogger(ReportingStore.class);
  private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  public enum Reason {
    /** Another write came first. That is routine, and is logged only at the debug level. */
    CONFLICT,
    /** The data budget or the heap's capacity. */
    CAPACITY,
    /** Any other limit. */
    LIMIT;

    public static Reason of(RejectionReason cause) {
      return switch (cause) {
        case DATA_BUDGET -> CAPACITY;
        case NODE_EXISTS,
            NO_NODE,
            NO_PARENT,
            NOT_EMPTY,
            VERSION_CONFLICT,
            REVISION_CONFLICT,
            SUBTREE_CHANGED,
            NO_SESSION,
            SESSION_MOVED ->
            CONFLICT;
        default -> LIMIT;
      };
    }
  }

  private final LongSupplier clockNanos;
  private final Map<Reason, Long> rejections = new EnumMap<>(Reason.class);
  private final Map<Reason, Long> loggedNanos = new EnumMap<>(Reason.class);

  public ReportingStore(ReplicatedStore delegate, LongSupplier clockNanos) {
    super(delegate);
    this.clockNanos = clockNanos;
  }

  @Override
  public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
    try {
      return super.propose(command, whenFull)
          .thenApply(applied -> {
            if (applied.reply() instanceof Reply.Rejected rejected) {
              report(Reason.of(rejected.reason()), command, rejected.detail());
            }
            return applied;
          });
    } catch (LimitExceededException exceeded) {
      report(Reason.LIMIT, command, String.valueOf(exceeded.getMessage()));
      throw exceeded;
    }
  }

  /** Returns how many commands were rejected since this node started. */
  public synchronized long rejections(Reason reason) {
    return rejections.getOrDefault(reason, 0L);
  }

  private synchronized void report(Reason reason, Command command, String detail) {
    long count = rejections.merge(reason, 1L, Long::sum);
    long now = clockNanos.getAsLong();
    Long logged = loggedNanos.get(reason);
    if (logged == null || now - logged >= LOG_INTERVAL_NANOS) {
      loggedNanos.put(reason, now);
      LOG.logf(
          reason == Reason.CONFLICT ? Logger.Level.DEBUG : Logger.Level.WARN,
          "A leader task's %s was rejected (%d so far): %s",
          describe(command),
          count,
          detail);
    }
  }

  private static String describe(Command command) {
    return command instanceof Command.Transact transaction && !transaction.changes().isEmpty()
        ? "write to " + transaction.changes().get(transaction.changes().size() - 1).path()
        : command.getClass().getSimpleName() + " command";
  }
}
