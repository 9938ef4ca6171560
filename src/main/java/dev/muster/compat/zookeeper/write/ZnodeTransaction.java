package dev.muster.compat.zookeeper.write;

import dev.muster.compat.zookeeper.model.Acls;
import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.compat.zookeeper.model.ZnodeCaller;
import dev.muster.compat.zookeeper.model.ZnodeException;
import dev.muster.compat.zookeeper.model.ZnodePaths;
import dev.muster.compat.zookeeper.model.ZnodeQuotas;
import dev.muster.compat.zookeeper.model.ZnodeSession;
import dev.muster.compat.zookeeper.model.ZnodeStat;
import dev.muster.compat.zookeeper.model.ZnodeVisibility;
import dev.muster.compat.zookeeper.read.ZnodeSnapshot;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.Action;
import dev.muster.store.core.Acl;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.WhenFull;
import dev.muster.store.tree.ReservedBranches;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * One client's atomic write, submitted as one command. Requests are pipelined and this node's state
 * may be stale, so conditions are evaluated when the command is applied. They are added in
 * ZooKeeper's order, so that a request with several faults gets the same error.
 */
public final class ZnodeTransaction {
  private static final int ANY_VERSION = -1;

  private final ReplicatedStore store;
  private final State state;
  private final ZnodeQuotas quotas;
  private final ZnodeCaller caller;
  private final long session;
  private final CommandBuilder command;
  private final Registrations registrations;

  /** The lengths of the data written so far, for quotas. */
  private final Map<Path, Integer> dataLengths = new HashMap<>();

  /** The operations that passed the role check, by index. */
  private final Map<Integer, Target> authorized = new HashMap<>();

  private record Target(Action action, Path path) {}

  /**
   * One operation's result. Operations before a failed one are not applied, but have the code OK.
   */
  public record Result(boolean applied, int code, String path, @Nullable ZnodeStat stat) {
    static final Result CHECKED = new Result(true, KeeperCode.OK, "", null);
  }

  /**
   * The results, the revision at which the command was evaluated, and a snapshot at or after that
   * revision.
   */
  public record Commit(List<Result> results, long revision, ZnodeSnapshot snapshot) {}

  public ZnodeTransaction(
      ReplicatedStore store, ZnodeQuotas quotas, ZnodeCaller caller, ZnodeSession session) {
    this.store = store;
    this.state = store.local();
    this.quotas = quotas;
    this.caller = caller;
    this.session = session.id();
    this.command = new CommandBuilder(session);
    this.registrations = new Registrations(state, command);
  }

  public void create(
      @Nullable String path, byte @Nullable [] data, List<Acl.Rule> acl, CreateMode mode) {
    command.addOperation(() -> addCreate(path, data, acl, mode));
  }

  public void delete(@Nullable String path, int version) {
    command.addOperation(() -> addDelete(path, version));
  }

  public void setData(@Nullable String path, byte @Nullable [] data, int version) {
    command.addOperation(() -> addSetData(parse(path), data, version));
  }

  public void setAcl(@Nullable String path, List<Acl.Rule> acl, int version) {
    command.addOperation(() -> addSetAcl(parse(path), acl, version));
  }

  public void check(@Nullable String path, int version) {
    command.addOperation(() -> addCheck(parse(path), version));
  }

  /**
   * Returns the results if the first operation is denied, otherwise null. Do not commit a denied
   * transaction, or clients without permissions could fill the log.
   */
  public @Nullable List<Result> denied() {
    List<Result> results = command.denied();
    return results == null ? null : auditDenial(results);
  }

  /**
   * Submits the transaction. The future fails if the outcome is unknown or the session is lost.
   *
   * @throws LimitExceededException if the transaction is too large
   */
  public CompletableFuture<Commit> commit() {
    return store.propose(command.build(), WhenFull.REJECT).thenApply(this::committed);
  }

  private Commit committed(ReplicatedStore.Applied applied) {
    var snapshot = new ZnodeSnapshot(applied.state());
    if (applied.reply() instanceof Reply.Done done) {
      var events = store.events(done.revision()).iterator();
      return new Commit(command.applied(state, done, events), done.revision(), snapshot);
    }
    var rejection = (Reply.Rejected) applied.reply();
    return new Commit(auditDenial(command.rejected(rejection)), rejection.revision(), snapshot);
  }

  /** Checks the caller's roles. A denial is audited. */
  private void authorize(Action action, Path path) {
    caller.require(action, path);
    authorized.put(command.currentOperation(), new Target(action, path));
  }

  /**
   * Audits the denials of operations that the roles allowed: by an ACL, or because the path is
   * reserved.
   */
  private List<Result> auditDenial(List<Result> results) {
    authorized.forEach((operation, target) -> {
      if (results.get(operation).code == KeeperCode.NO_AUTH) {
        var _ = caller.denyByNode(target.action, target.path);
      }
    });
    return results;
  }

  private void addCreate(
      @Nullable String text, byte @Nullable [] data, List<Acl.Rule> acl, CreateMode mode) {
    NodeLifetime lifetime = mode.lifetime(session);
    int slash = text == null ? -1 : text.lastIndexOf('/');
    if (text == null || slash < 0 || text.indexOf('\0') >= 0) {
      throw new ZnodeException(KeeperCode.BAD_ARGUMENTS);
    }
    Acl rules = Acls.validate(acl, caller.aclIds());
    Path parent = ZnodePaths.resolve(state, text.substring(0, slash));
    if (parent == null || ZnodeVisibility.isHidden(parent)) {
      throw new ZnodeException(KeeperCode.NO_NODE);
    }
    boolean sequential = mode.isSequential();
    String suffix = sequential ? ZnodePaths.SEQUENCE_PLACEHOLDER : "";
    Path childPath = child(parent, text.substring(slash + 1) + suffix);
    authorize(Action.NODE_PUT, childPath);
    if (InstanceKey.isInstance(childPath)
        || registrations.isNewService(childPath, data, lifetime)) {
      command.require(
          new Guard.Exists(NamespaceNodes.path(childPath.segment(1))), KeeperCode.NO_AUTH);
    } else if (lifetime.isEphemeral() && ZnodePaths.isSharedRoot(childPath)) {
      throw new ZnodeException(
          KeeperCode.NO_AUTH, childPath + " holds namespaces, so it cannot be ephemeral.");
    } else {
      rejectReserved(childPath);
    }
    requireAcl(parent, Acl.CREATE);
    if (text.equals("/") && !sequential) {
      throw new ZnodeException(KeeperCode.NODE_EXISTS);
    }
    // Escaping can take a valid path over the length limit.
    if (ZnodePaths.parseStrictly(text + suffix) == null
        || (ZnodePaths.isEscaped(childPath) && ZnodePaths.parse(childPath.toString()) == null)) {
      throw new ZnodeException(KeeperCode.BAD_ARGUMENTS);
    }
    Path path =
        parent.sequentialPrefix(
            childPath.name().substring(0, childPath.name().length() - suffix.length()));
    Change.Create create =
        InstanceKey.isInstance(childPath)
            ? registrations.create(path, data, lifetime, sequential)
            : new Change.Create(path, bytes(data), TreePMap.empty(), lifetime, sequential);
    add(rules.equals(Acl.OPEN) ? create : create.with(Acl.ATTRIBUTE, rules.toString()));
    checkQuota(sequential ? parent : path, create.data().length(), 1);
  }

  /** Returns the tree path of the child that a client calls {@code name}, which may be invalid. */
  private Path child(Path parent, String name) {
    Path child = parent.sequentialPrefix(name);
    return ZnodePaths.isEscaped(parent) ? child : ZnodePaths.toTree(state, child);
  }

  private void addDelete(@Nullable String text, int version) {
    if (text == null
        || text.lastIndexOf('/') < 0
        || text.indexOf('\0') >= 0
        || ZnodePaths.UNDELETABLE.contains(text)) {
      throw new ZnodeException(KeeperCode.BAD_ARGUMENTS);
    }
    Path parent = ZnodePaths.resolve(state, text.substring(0, text.lastIndexOf('/')));
    if (parent == null || ZnodeVisibility.isHidden(parent)) {
      throw new ZnodeException(KeeperCode.NO_NODE);
    }
    Path target = child(parent, text.substring(text.lastIndexOf('/') + 1));
    authorize(Action.NODE_DELETE, target);
    rejectReservedUnlessInstance(target);
    requireAcl(parent, Acl.DELETE);
    Path path = ZnodePaths.resolve(state, text);
    if (path == null || ZnodeVisibility.isHidden(path)) {
      throw new ZnodeException(KeeperCode.NO_NODE);
    }
    rejectCopy(path);
    requireVersion(path, version);
    add(new Change.Delete(path));
  }

  private void addSetData(Path path, byte @Nullable [] newData, int version) {
    authorize(Action.NODE_PUT, path);
    rejectReservedUnlessInstance(path);
    requireAcl(path, Acl.WRITE);
    rejectCopy(path);
    Change change =
        InstanceKey.isInstance(path)
            ? registrations.update(path, newData)
            : new Change.SetData(path, bytes(newData));
    Bytes data = change.data();
    if (ZnodeQuotas.areSet(state)) {
      checkQuota(path, (data == null ? 0 : data.length()) - lengthBefore(path), 0);
    }
    requireVersion(path, version);
    add(change);
  }

  private int lengthBefore(Path path) {
    Node node = state.tree().find(path);
    return dataLengths.getOrDefault(path, node == null ? 0 : node.data().length());
  }

  private void checkQuota(Path path, int addedBytes, int addedNodes) {
    if (ZnodeQuotas.areSet(state)
        && quotas.rejects(state, ZnodePaths.toClient(path), addedBytes, addedNodes)) {
      throw new ZnodeException(KeeperCode.QUOTA_EXCEEDED, "Quota exceeded on " + path);
    }
  }

  private void addSetAcl(Path path, List<Acl.Rule> acl, int version) {
    authorize(Action.NODE_PUT, path);
    Acl rules = Acls.validate(acl, caller.aclIds());
    rejectReserved(path);
    requireAcl(path, Acl.ADMIN);
    if (version != ANY_VERSION) {
      command.require(new Guard.AttributesVersion(path, version));
    }
    add(new Change.SetAcl(path, rules));
  }

  private void addCheck(Path path, int version) {
    authorize(Action.READ, path);
    requireAcl(path, Acl.READ);
    requireVersion(path, version);
  }

  private Path parse(@Nullable String text) {
    Path path = text == null ? null : ZnodePaths.parseStrictly(text);
    if (path == null) {
      throw new ZnodeException(KeeperCode.BAD_ARGUMENTS);
    }
    path = ZnodePaths.toTree(state, path);
    if (ZnodeVisibility.isHidden(path)) {
      throw new ZnodeException(KeeperCode.NO_NODE);
    }
    return path;
  }

  /**
   * Rejects writes to reserved branches. Under {@code /config} and {@code /services} only the
   * namespaces are reserved: Kafka and Dubbo store their own data there.
   */
  private void rejectReserved(Path path) {
    if (!ReservedBranches.isReserved(path) || ZnodePaths.isSharedRoot(path)) {
      return;
    }
    if (!isNamespaced(path)) {
      throw new ZnodeException(KeeperCode.NO_AUTH, "ZooKeeper clients cannot write to " + path);
    }
    if (NamespaceNodes.isName(path.segment(1))) {
      // If this node has not seen the namespace yet, a retry may be a valid registration.
      boolean isRetryable =
          path.isAtOrUnder(InstanceKey.SERVICES) && !NamespaceNodes.exists(state, path.segment(1));
      Path namespace = NamespaceNodes.path(path.segment(1));
      command.requireOnce(
          namespace,
          new Guard.Absent(namespace),
          isRetryable ? KeeperCode.OPERATION_TIMEOUT : KeeperCode.NO_AUTH);
    }
  }

  /** Returns whether the path would belong to a namespace, if one of that name existed. */
  private static boolean isNamespaced(Path path) {
    return path.depth() > 1
        && (path.isAtOrUnder(NamespaceNodes.CONFIG)
            || (path.isAtOrUnder(InstanceKey.SERVICES)
                && (path.depth() <= InstanceKey.SERVICE_DEPTH || ZnodePaths.isEscaped(path))));
  }

  private void rejectReservedUnlessInstance(Path path) {
    if (!InstanceKey.isInstance(path)) {
      rejectReserved(path);
    }
  }

  /** Rejects a write to a bridge's copy, unless this transaction has replaced it. */
  private void rejectCopy(Path path) {
    if (!dataLengths.containsKey(path)) {
      registrations.rejectCopy(path);
    }
  }

  private void requireAcl(Path path, int permission) {
    command.requireOnce(
        path, caller.aclGuard(path, permission), CommandBuilder.CODE_FROM_REJECTION);
  }

  private void requireVersion(Path path, int version) {
    if (version == ANY_VERSION) {
      return;
    }
    if (InstanceKey.isInstance(path)) {
      registrations.requireVersion(path, version);
    } else {
      command.require(new Guard.Version(path, version));
    }
  }

  private static Bytes bytes(byte @Nullable [] data) {
    return data == null ? Bytes.NONE : Bytes.wrap(data);
  }

  private void add(Change change) {
    command.add(change);
    Bytes data = change.data();
    if (data != null) {
      dataLengths.put(change.path(), data.length());
    }
  }
}
