package dev.muster.protocol.zookeeper;

import dev.muster.access.Verb;
import dev.muster.core.Acl;
import dev.muster.core.Bytes;
import dev.muster.core.Change;
import dev.muster.core.Command;
import dev.muster.core.Event;
import dev.muster.core.Guard;
import dev.muster.core.Life;
import dev.muster.core.LimitExceededException;
import dev.muster.core.Limits;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.Refusal;
import dev.muster.core.Reply;
import dev.muster.core.State;
import dev.muster.discovery.DiscoveryException;
import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.namespace.NamespaceNodes;
import dev.muster.tree.Branches;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetACLResponse;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetDataResponse;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * What one client wants to change, all of it or nothing, as one command of the core. Every
 * condition is judged where the command is applied: requests of one connection are on their way
 * together, and what this node has read may be old by then. The conditions stand in the order in
 * which ZooKeeper looks at them, so that of several faults the same one is told.
 */
final class Transaction {
  private static final Logger LOG = Logger.getLogger(Transaction.class);
  private static final int ANY_VERSION = -1;

  /** What the audit trail calls most of it. */
  private static final String PUT = "node.put";

  /** What the first sequential node has behind its name. */
  static final String FIRST_NUMBER = "0000000000";

  private static final int EPHEMERAL = 1;
  private static final int EPHEMERAL_SEQUENTIAL = 3;

  private final long session;
  private final Credentials credentials;
  private final Visitor visitor;
  private final Quotas quotas;
  private final State state;
  private final Registrations registrations;

  private final List<Operation> operations = new ArrayList<>();
  private final List<Guard> guards = new ArrayList<>();
  private final List<Change> changes = new ArrayList<>();

  /** Of the data that it sets. */
  private final Map<Path, Integer> lengths = new HashMap<>();

  /** For each guard and each change: what its refusal means, and of which operation. */
  private final List<Blame> guardsOf = new ArrayList<>();

  private final List<Blame> changesOf = new ArrayList<>();

  /** For each operation, the index of the change that it is about; -1 if there is none. */
  private final List<Integer> mains = new ArrayList<>();

  /** The guards added by {@link #requireOnce}, by the node they check. */
  private final Map<Path, Set<Guard>> checked = new HashMap<>();

  private boolean isDoomed;

  /**
   * @param operation index; -1 for the connection itself
   * @param code what the client is told; 0 for what the refusal says
   */
  private record Blame(int operation, int code) {}

  /**
   * Begins one for the connection that speaks for a session.
   *
   * @param state what this node has applied, for limits that hold roughly
   */
  Transaction(
      Connection.Held held, Credentials credentials, Visitor visitor, Quotas quotas, State state) {
    this.session = held.session();
    this.credentials = credentials;
    this.visitor = visitor;
    this.quotas = quotas;
    this.state = state;
    this.registrations = new Registrations(state, this::require);
    guards.add(new Guard.SessionHeld(session, held.holder()));
    guardsOf.add(new Blame(-1, 0));
  }

  /** Adds an operation. Behind one that cannot succeed, others are only counted. */
  void add(Operation operation) {
    operations.add(operation);
    mains.add(-1);
    if (isDoomed) {
      return;
    }
    try {
      switch (operation.type()) {
        case OpCode.CREATE_TTL -> {
          CreateTTLRequest ttl = (CreateTTLRequest) operation.request();
          create(
              ttl.getPath(),
              ttl.getData(),
              ttl.getAcl(),
              life(ttl.getFlags(), ttl.getTtl()),
              ttl.getFlags());
        }
        case OpCode.CREATE, OpCode.CREATE_2, OpCode.CREATE_CONTAINER -> {
          CreateRequest create = (CreateRequest) operation.request();
          Life life =
              operation.type() == OpCode.CREATE_CONTAINER
                  ? Life.container()
                  : life(create.getFlags(), -1);
          create(create.getPath(), create.getData(), create.getAcl(), life, create.getFlags());
        }
        case OpCode.DELETE -> delete((DeleteRequest) operation.request());
        case OpCode.SET_DATA -> setData((SetDataRequest) operation.request());
        case OpCode.SET_ACL -> setAcl((SetACLRequest) operation.request());
        case OpCode.CHECK -> check((CheckVersionRequest) operation.request());
        default -> throw new RequestException(KeeperCode.UNIMPLEMENTED);
      }
    } catch (RequestException impossible) {
      doom(impossible.code(), impossible);
    } catch (InvalidInstanceException | LimitExceededException invalid) {
      doom(KeeperCode.BAD_ARGUMENTS, invalid);
    } catch (DiscoveryException full) {
      doom(KeeperCode.QUOTA_EXCEEDED, full);
    }
  }

  /** What comes before may fail first, and is told then. */
  private void doom(int code, RuntimeException why) {
    LOG.debugf("session %x: %s", session, why.getMessage());
    require(new Guard.Absent(Path.ROOT), code);
    isDoomed = true;
  }

  private Life life(int flags, long ttl) {
    if (flags < 0 || flags > Operation.FLAGS_MAX || !Operation.isPossible(flags, ttl)) {
      throw new RequestException(KeeperCode.BAD_ARGUMENTS);
    }
    if (Operation.hasTtl(flags)) {
      return new Life.Ttl(ttl);
    }
    return flags == EPHEMERAL || flags == EPHEMERAL_SEQUENTIAL
        ? new Life.Ephemeral(session)
        : Life.persistent();
  }

  private static boolean isSequential(int flags) {
    return flags == 2 || flags == EPHEMERAL_SEQUENTIAL || flags == 6;
  }

  private void create(
      @Nullable String text,
      byte @Nullable [] data,
      @Nullable List<ACL> acl,
      Life life,
      int flags) {
    int slash = text == null ? -1 : text.lastIndexOf('/');
    if (text == null || slash < 0 || text.indexOf('\0') >= 0) {
      throw new RequestException(KeeperCode.BAD_ARGUMENTS);
    }
    Acl rules = Acls.read(acl, credentials.knownAs());
    Path parent = ClientPaths.resolve(state, text.substring(0, slash));
    if (parent == null || Shown.isHidden(parent)) {
      throw new RequestException(KeeperCode.NO_NODE);
    }
    boolean sequential = isSequential(flags);
    String suffix = sequential ? FIRST_NUMBER : "";
    Path named = child(parent, text.substring(slash + 1) + suffix);
    demand(named, PUT);
    if (InstanceKey.isInstance(named) || registrations.isNewService(named, data, life)) {
      require(new Guard.Exists(NamespaceNodes.path(named.segment(1))), KeeperCode.NO_AUTH);
    } else if (life.isEphemeral() && ClientPaths.isSharedRoot(named)) {
      throw new RequestException(
          KeeperCode.NO_AUTH, named + " holds namespaces, so it cannot be ephemeral.");
    } else {
      refuseReserved(named);
    }
    permitted(parent, Acl.CREATE);
    if (text.equals("/") && !sequential) {
      throw new RequestException(KeeperCode.NODE_EXISTS);
    }
    // Escaping can take a valid path over the length limit.
    if (Names.parseStrictly(text + suffix) == null
        || (ClientPaths.isEscaped(named) && Names.parse(named.toString()) == null)) {
      throw new RequestException(KeeperCode.BAD_ARGUMENTS);
    }
    Path path =
        parent.beginning(named.name().substring(0, named.name().length() - suffix.length()));
    Change.Create create =
        InstanceKey.isInstance(named)
            ? registrations.create(path, data, life, sequential)
            : new Change.Create(path, bytes(data), TreePMap.empty(), life, sequential);
    main(rules.equals(Acl.OPEN) ? create : create.with(Acl.ATTRIBUTE, rules.toString()));
    demandQuota(sequential ? parent : path, create.data().length(), 1);
  }

  /** Returns the tree path of the child that a client calls {@code name}, which may be invalid. */
  private Path child(Path parent, String name) {
    Path child = parent.beginning(name);
    return ClientPaths.isEscaped(parent) ? child : ClientPaths.toTree(state, child);
  }

  private void delete(DeleteRequest request) {
    String text = request.getPath();
    if (text == null
        || text.lastIndexOf('/') < 0
        || text.indexOf('\0') >= 0
        || Names.isSpecial(text)) {
      throw new RequestException(KeeperCode.BAD_ARGUMENTS);
    }
    Path parent = ClientPaths.resolve(state, text.substring(0, text.lastIndexOf('/')));
    if (parent == null || Shown.isHidden(parent)) {
      throw new RequestException(KeeperCode.NO_NODE);
    }
    Path wished = child(parent, text.substring(text.lastIndexOf('/') + 1));
    demand(wished, "node.delete");
    refuseReservedButInstances(wished);
    permitted(parent, Acl.DELETE);
    Path path = ClientPaths.resolve(state, text);
    if (path == null || Shown.isHidden(path)) {
      throw new RequestException(KeeperCode.NO_NODE);
    }
    version(path, request.getVersion());
    main(new Change.Delete(path));
    checked.remove(path);
  }

  private void setData(SetDataRequest request) {
    Path path = parse(request.getPath());
    demand(path, PUT);
    refuseReservedButInstances(path);
    permitted(path, Acl.WRITE);
    Change change =
        InstanceKey.isInstance(path)
            ? registrations.change(path, request.getData())
            : new Change.SetData(path, bytes(request.getData()));
    Bytes data = change.data();
    if (Quotas.areSet(state)) {
      demandQuota(path, (data == null ? 0 : data.length()) - lengthBefore(path), 0);
    }
    version(path, request.getVersion());
    main(change);
  }

  /** How long a node's data is, as far as this node and this transaction know. */
  private int lengthBefore(Path path) {
    Integer here = lengths.get(path);
    if (here != null) {
      return here;
    }
    Node node = state.tree().find(path);
    return node == null ? 0 : node.data().length();
  }

  private void demandQuota(Path path, int moreBytes, int moreNodes) {
    if (Quotas.areSet(state)
        && quotas.refuses(state, ClientPaths.toClient(path), moreBytes, moreNodes)) {
      throw new RequestException(KeeperCode.QUOTA_EXCEEDED, "Quota exceeded on " + path);
    }
  }

  private void setAcl(SetACLRequest request) {
    Path path = parse(request.getPath());
    demand(path, PUT);
    Acl rules = Acls.read(request.getAcl(), credentials.knownAs());
    refuseReserved(path);
    permitted(path, Acl.ADMIN);
    if (request.getVersion() != ANY_VERSION) {
      require(new Guard.AttributesVersion(path, request.getVersion()), 0);
    }
    main(new Change.Protect(path, rules));
  }

  private void check(CheckVersionRequest request) {
    Path path = parse(request.getPath());
    visitor.demand(Verb.READ, path, "read");
    permitted(path, Acl.READ);
    version(path, request.getVersion());
  }

  /** What is under {@code /services} is registered, for roles; all else is written. */
  private void demand(Path path, String action) {
    boolean isOfService = path.depth() > 1 && path.isAtOrUnder(InstanceKey.SERVICES);
    visitor.demand(isOfService ? Verb.REGISTER : Verb.WRITE, path, action);
  }

  private Path parse(@Nullable String text) {
    Path path = text == null ? null : Names.parseStrictly(text);
    if (path == null) {
      throw new RequestException(KeeperCode.BAD_ARGUMENTS);
    }
    path = ClientPaths.toTree(state, path);
    if (Shown.isHidden(path)) {
      throw new RequestException(KeeperCode.NO_NODE);
    }
    return path;
  }

  /**
   * Refuses what only a service may write. Under {@code /config} and {@code /services} those are
   * the namespaces: others, such as Kafka and Dubbo, keep something there as well.
   */
  private void refuseReserved(Path path) {
    if (!Branches.isReserved(path) || ClientPaths.isSharedRoot(path)) {
      return;
    }
    if (!isOfNamespace(path)) {
      throw new RequestException(KeeperCode.NO_AUTH, "ZooKeeper clients cannot write to " + path);
    }
    if (NamespaceNodes.isName(path.segment(1))) {
      // If this node has not seen the namespace yet, a retry may be a valid registration.
      boolean isRetryable =
          path.isAtOrUnder(InstanceKey.SERVICES) && !NamespaceNodes.exists(state, path.segment(1));
      Path namespace = NamespaceNodes.path(path.segment(1));
      requireOnce(
          namespace,
          new Guard.Absent(namespace),
          isRetryable ? KeeperCode.OPERATION_TIMEOUT : KeeperCode.NO_AUTH);
    }
  }

  /** Whether a node is that of a namespace, if there is one of that name; it is free otherwise. */
  private static boolean isOfNamespace(Path path) {
    return path.depth() > 1
        && (path.isAtOrUnder(NamespaceNodes.CONFIG)
            || (path.isAtOrUnder(InstanceKey.SERVICES)
                && (path.depth() <= InstanceKey.SERVICE_DEPTH || ClientPaths.isEscaped(path))));
  }

  private void refuseReservedButInstances(Path path) {
    if (!InstanceKey.isInstance(path)) {
      refuseReserved(path);
    }
  }

  private void permitted(Path path, int permission) {
    requireOnce(
        path,
        credentials.isSuper()
            ? new Guard.Exists(path)
            : new Guard.Permitted(path, permission, credentials.knownAs()),
        0);
  }

  private void version(Path path, int version) {
    if (version == ANY_VERSION) {
      return;
    }
    if (InstanceKey.isInstance(path)) {
      registrations.demandVersion(path, version);
    } else {
      require(new Guard.Version(path, version), 0);
    }
  }

  private static Bytes bytes(byte @Nullable [] data) {
    return data == null ? Bytes.NONE : Bytes.wrap(data);
  }

  /** Before the first change, a guard is enough; later it has to stand where it is looked at. */
  private void require(Guard guard, int code) {
    Blame blame = new Blame(operations.size() - 1, code);
    if (changes.isEmpty() && guards.size() < Limits.TRANSACTION_GUARDS_MAX) {
      guards.add(guard);
      guardsOf.add(blame);
    } else {
      changes.add(new Change.Require(guard));
      changesOf.add(blame);
    }
  }

  /**
   * Adds a guard that keeps holding until this transaction deletes the node. Repeating it for each
   * operation of a multi would use up the transaction's limits.
   */
  private void requireOnce(Path node, Guard guard, int code) {
    if (checked.computeIfAbsent(node, first -> new HashSet<>()).add(guard)) {
      require(guard, code);
    }
  }

  private void main(Change change) {
    mains.set(operations.size() - 1, changes.size());
    changes.add(change);
    changesOf.add(new Blame(operations.size() - 1, 0));
    Bytes data = change.data();
    if (data != null) {
      lengths.put(change.path(), data.length());
    }
  }

  Command.Transact command() {
    return new Command.Transact(guards, changes);
  }

  // ---- what became of it

  /**
   * The results, if the client may not do the first operation: to say so takes no entry of the log,
   * which those who may do nothing could fill.
   */
  @Nullable List<MultiRecord.Result> foregone() {
    boolean isFirst = isDoomed && changes.isEmpty() && guards.size() == 2;
    return isFirst && guardsOf.get(1).code == KeeperCode.NO_AUTH
        ? refused(guardsOf.get(1), Refusal.NODE_EXISTS)
        : null;
  }

  /** Whether it was refused because the connection does not speak for its session any more. */
  boolean isOfConnection(Reply.Refused refused) {
    return refused.index() == 0 || refused.why() == Refusal.NO_SESSION;
  }

  /**
   * The results, one for each operation.
   *
   * @param events of the transaction's revision, in order
   */
  List<MultiRecord.Result> results(Reply reply, List<Event> events) {
    return reply instanceof Reply.Done done ? done(done, events) : refused((Reply.Refused) reply);
  }

  private List<MultiRecord.Result> refused(Reply.Refused refused) {
    LOG.debugf("session %x: %s", session, refused.detail());
    return refused(
        refused.index() < guards.size()
            ? guardsOf.get(refused.index())
            : changesOf.get(refused.index() - guards.size()),
        refused.why());
  }

  private List<MultiRecord.Result> refused(Blame blame, Refusal why) {
    List<MultiRecord.Result> results = new ArrayList<>();
    for (int i = 0; i < operations.size(); i++) {
      int code = i < blame.operation ? KeeperCode.OK : KeeperCode.RUNTIME_INCONSISTENCY;
      if (i == blame.operation) {
        code = blame.code == 0 ? KeeperCode.of(why) : blame.code;
      }
      results.add(MultiRecord.Result.error(code));
    }
    return results;
  }

  private List<MultiRecord.Result> done(Reply.Done done, List<Event> events) {
    List<MultiRecord.Result> results = new ArrayList<>();
    int changed = 0;
    for (int i = 0; i < operations.size(); i++) {
      int type = operations.get(i).type();
      int main = mains.get(i);
      if (main < 0) {
        results.add(new MultiRecord.Result(type, KeeperCode.OK, null));
      } else {
        // Each of these changes is one event, in this order.
        Event event = changed < events.size() ? events.get(changed) : null;
        results.add(result(type, done.outcomes().get(main), changes.get(main).data(), event));
        changed++;
      }
    }
    return results;
  }

  private MultiRecord.Result result(
      int type, Reply.Outcome outcome, @Nullable Bytes data, @Nullable Event event) {
    String path = ClientPaths.toClient(outcome.path()).toString();
    Stat stat =
        event == null
            ? stat(outcome, data)
            : Stats.of(CuratorInstances.shown(state, event.path(), event.node()));
    return switch (type) {
      case OpCode.DELETE -> new MultiRecord.Result(type, KeeperCode.OK, null);
      case OpCode.CREATE -> new MultiRecord.Result(type, KeeperCode.OK, new CreateResponse(path));
      case OpCode.SET_DATA ->
          new MultiRecord.Result(type, KeeperCode.OK, new SetDataResponse(stat));
      case OpCode.SET_ACL -> new MultiRecord.Result(type, KeeperCode.OK, new SetACLResponse(stat));
      default ->
          new MultiRecord.Result(OpCode.CREATE_2, KeeperCode.OK, new Create2Response(path, stat));
    };
  }

  /**
   * Where the event is forgotten already, for this node was given a snapshot in between. How many
   * children there were is not known then.
   */
  private static Stat stat(Reply.Outcome outcome, @Nullable Bytes data) {
    dev.muster.core.Stat stat = outcome.stat();
    return stat == null ? new Stat() : Stats.of(stat, data == null ? 0 : data.length(), 0);
  }
}
