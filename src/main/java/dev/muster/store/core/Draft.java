package dev.muster.store.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The working copy of a state for one command, which either becomes the next state or is discarded.
 * Its methods implement the rules of the tree: a method that can reject a change returns null once
 * it has applied it, and one that runs a whole command returns the reply. Not thread-safe.
 *
 * <p>Snapshots and their digests contain the rejection messages, so rewording one needs a {@link
 * Feature}.
 */
public final class Draft {
  private final State base;
  private final long revision;
  private final long steadyMillis;
  private long timeMillis;
  private Tree tree;
  private PSortedMap<Long, Session> sessions;
  private Settings settings;
  private final List<Event> events = new ArrayList<>();
  private final List<Path> resultPaths = new ArrayList<>();

  /** The results of additions, by the index of the change. */
  private final SortedMap<Integer, Long> sums = new TreeMap<>();

  private long deletedNodes;
  private long droppedNodes;
  private long prunedNodes;

  Draft(State base) {
    this(base, base.steadyMillis());
  }

  /** Starts a command whose entry is stamped with {@code steadyMillis}. */
  Draft(State base, long steadyMillis) {
    this.base = base;
    this.revision = base.revision() + 1;
    this.steadyMillis = steadyMillis;
    this.timeMillis = base.timeMillis();
    this.tree = base.tree();
    this.sessions = base.sessions();
    this.settings = base.settings();
  }

  public Tree tree() {
    return tree;
  }

  public @Nullable Node find(Path path) {
    return tree.find(path);
  }

  public @Nullable Session session(long id) {
    return sessions.get(id);
  }

  Reply.@Nullable Rejected create(Change.Create create) {
    if (create.path().isRoot()) {
      return Reply.Rejected.of(RejectionReason.ROOT, "the root exists and cannot be created");
    }
    Path parentPath = create.path().parent();
    Node parent = find(parentPath);
    if (parent == null) {
      return Reply.Rejected.of(RejectionReason.NO_PARENT, parentPath + " does not exist");
    }
    if (parent.stat().lifetime().isEphemeral()) {
      return Reply.Rejected.of(
          RejectionReason.EPHEMERAL_PARENT, parentPath + " is ephemeral and cannot have children");
    }
    Path path = create.path();
    if (create.sequential()) {
      path = parentPath.trustedChild(path.name() + suffix(parent.stat().childrenCreated()));
      int bytes = path.utf8Length();
      if (bytes > Limits.PATH_BYTES_MAX) {
        return Reply.Rejected.of(
            RejectionReason.PATH_TOO_LONG,
            "with its suffix, path.bytes would be " + bytes + "; at most " + Limits.PATH_BYTES_MAX);
      }
    }
    if (path.name().isEmpty()) {
      return Reply.Rejected.of(RejectionReason.NO_NODE, "a node has a name: " + path);
    }
    Node existing = parent.child(path.name());
    if (existing != null) {
      return Reply.Rejected.of(
          RejectionReason.NODE_EXISTS, path + " exists", existing.stat().modifiedRevision());
    }
    Node node =
        Node.leaf(
            create.data(),
            create.attributes(),
            Stat.created(revision, timeMillis, create.lifetime()));
    Reply.@Nullable Rejected rejected = checkBudget(Node.bytesAsChild(path.name(), node));
    if (rejected == null && create.lifetime() instanceof NodeLifetime.Ephemeral ephemeral) {
      rejected = addEphemeral(ephemeral.session(), path);
    }
    if (rejected != null) {
      return rejected;
    }
    replace(path, node, Event.Type.CREATED);
    resultPaths.add(path);
    return null;
  }

  /** Formats a sequential node's number as {@code %010d} does, but much faster. */
  private static String suffix(int number) {
    return number < 0
        ? String.format(Locale.ROOT, "%010d", number)
        : Long.toString(10_000_000_000L + number).substring(1);
  }

  Reply.@Nullable Rejected ensure(Path path, NodeLifetime lifetime) {
    for (int depth = 1; depth <= path.depth(); depth++) {
      Path ancestor = path.ancestor(depth);
      if (find(ancestor) == null) {
        Reply.@Nullable Rejected rejected =
            create(new Change.Create(ancestor, Bytes.EMPTY, TreePMap.empty(), lifetime, false));
        if (rejected != null) {
          return rejected;
        }
        resultPaths.remove(
            resultPaths.size() - 1); // An Ensure has one result, however many nodes it creates.
      }
    }
    resultPaths.add(path);
    return null;
  }

  /** Sets the data, the attributes or both. A null argument keeps the current value. */
  Reply.@Nullable Rejected set(
      Path path, @Nullable Bytes data, @Nullable PSortedMap<String, String> attributes) {
    Node node = find(path);
    if (node == null) {
      return Guard.noNode(path);
    }
    Stat stat = node.stat();
    if (data != null) {
      stat = stat.withDataSet(revision, timeMillis);
    }
    if (attributes != null && (data == null || !attributes.equals(node.attributes()))) {
      stat = stat.withAttributesSet(revision, timeMillis);
    }
    Node changed =
        node.withContent(
            data == null ? node.data() : data,
            attributes == null ? node.attributes() : attributes,
            stat);
    return update(
        path,
        node,
        changed,
        data == null ? Event.Type.ATTRIBUTES_CHANGED : Event.Type.DATA_CHANGED);
  }

  Reply.@Nullable Rejected move(Change.Move move) {
    if (!settings.has(Feature.CHANGE_PIPELINE)) {
      return Reply.Rejected.of(RejectionReason.NOT_PERMITTED, "moves are not enabled");
    }
    Node source = find(move.source());
    Reply.@Nullable Rejected rejected = delete(move.source());
    if (source == null || rejected != null) {
      return rejected;
    }
    resultPaths.remove(resultPaths.size() - 1); // The result of a move is its target.
    return Change.write(move.path(), source.data(), source.attributes(), move.sequential())
        .applyTo(this);
  }

  Reply.@Nullable Rejected add(Path path, long delta) {
    Node node = find(path);
    long sum = delta;
    Reply.@Nullable Rejected rejected = null;
    if (node == null) {
      rejected = create(Change.Create.persistent(path, number(delta)));
    } else {
      Long number = number(node.data());
      if (number == null) {
        return Reply.Rejected.of(
            RejectionReason.NOT_A_NUMBER, "the data of " + path + " is no whole number");
      }
      sum = number + delta;
      if (delta < 0 ? sum > number : sum < number) {
        return Reply.Rejected.of(
            RejectionReason.NUMBER_OVERFLOW,
            path + " is " + number + "; adding " + delta + " would leave the 64 bits that it has",
            number);
      }
      if (delta == 0) {
        resultPaths.add(path);
      } else {
        rejected = set(path, number(sum), null);
      }
    }
    if (rejected == null) {
      sums.put(resultPaths.size() - 1, sum);
    }
    return rejected;
  }

  private static Bytes number(long number) {
    return Bytes.utf8(Long.toString(number));
  }

  /** Parses a canonical decimal integer, or returns null. */
  private static @Nullable Long number(Bytes data) {
    String text = data.utf8();
    try {
      long number = Long.parseLong(text);
      // Java versions accept different digit characters, but all format a number the same way.
      return Long.toString(number).equals(text) ? number : null;
    } catch (NumberFormatException malformed) {
      return null;
    }
  }

  Reply.@Nullable Rejected setAcl(Path path, Acl acl) {
    Node node = find(path);
    if (node == null) {
      return Guard.noNode(path);
    }
    PSortedMap<String, String> attributes =
        acl.equals(Acl.OPEN)
            ? node.attributes().minus(Acl.ATTRIBUTE)
            : node.attributes().plus(Acl.ATTRIBUTE, acl.toString());
    Node changed = node.withContent(node.data(), attributes, node.stat().withAclSet(revision));
    return update(path, node, changed, Event.Type.ATTRIBUTES_CHANGED);
  }

  Reply.@Nullable Rejected skipSequence(Path path, int next) {
    if (!settings.has(Feature.FULL_HISTORY)) {
      return Reply.Rejected.of(RejectionReason.NOT_PERMITTED, "skipping is not enabled");
    }
    Node node = find(path);
    if (node == null) {
      return Guard.noNode(path);
    }
    Stat stat = node.stat().sequenceSkipped(revision, timeMillis, next);
    Node changed = node.withContent(node.data(), node.attributes(), stat);
    return update(path, node, changed, Event.Type.ATTRIBUTES_CHANGED);
  }

  private Reply.@Nullable Rejected update(Path path, Node before, Node after, Event.Type type) {
    Reply.@Nullable Rejected rejected = checkBudget(after.subtreeBytes() - before.subtreeBytes());
    if (rejected == null) {
      replace(path, after, type);
      resultPaths.add(path);
    }
    return rejected;
  }

  Reply.@Nullable Rejected require(Guard guard, Path path) {
    Reply.@Nullable Rejected rejected = guard.check(this);
    resultPaths.add(path);
    return rejected;
  }

  Reply.@Nullable Rejected delete(Path path) {
    Node node = find(path);
    if (node != null && !path.isRoot() && !node.children().isEmpty()) {
      return Reply.Rejected.of(
          RejectionReason.NOT_EMPTY, path + " has " + node.children().size() + " children");
    }
    return deleteAll(path); // The limit on changes per transaction bounds single deletions.
  }

  Reply.@Nullable Rejected deleteSubtree(Path path) {
    Node node = path.isRoot() ? null : find(path);
    long deletedAfter = deletedNodes + (node == null ? 0 : node.subtreeNodes());
    if (deletedAfter > Limits.SUBTREE_DELETE_NODES_MAX) {
      return Reply.Rejected.of(
          RejectionReason.SUBTREE_TOO_LARGE,
          path
              + " would make it "
              + deletedAfter
              + " nodes deleted at once; at most "
              + Limits.SUBTREE_DELETE_NODES_MAX
              + " are: delete its parts first",
          deletedAfter);
    }
    deletedNodes = deletedAfter;
    return deleteAll(path);
  }

  Reply.@Nullable Rejected drop(Path path) {
    if (!settings.has(Feature.SAFE_DEFAULTS)) {
      return Reply.Rejected.of(RejectionReason.NOT_PERMITTED, "drops are not enabled");
    }
    Node node = path.isRoot() ? null : find(path);
    droppedNodes += node == null ? 0 : node.subtreeNodes();
    if (node == null || droppedNodes <= Limits.DROP_EVENTS_MAX) {
      return deleteAll(path);
    }
    forgetSubtree(path, node);
    tree = tree.with(path, null, revision, timeMillis);
    events.add(new Event(revision, Event.Type.DELETED, path, node));
    resultPaths.add(path);
    return null;
  }

  /** Removes a subtree's nodes from their sessions and from the tree's indexes. */
  private void forgetSubtree(Path path, Node node) {
    removeEphemeral(path, node);
    tree = tree.withoutIndexEntries(path, node);
    if (!node.children().isEmpty()) {
      node.children().forEach((name, child) -> forgetSubtree(path.trustedChild(name), child));
    }
  }

  void prune(Change.Prune prune) {
    for (Map.Entry<String, Node> target : prune.targets(tree).entrySet()) {
      if (prunedNodes == Limits.SUBTREE_DELETE_NODES_MAX
          || !target.getValue().children().isEmpty()) {
        break;
      }
      prunedNodes++;
      remove(prune.path().parent().trustedChild(target.getKey()), target.getValue());
    }
    resultPaths.add(prune.path());
  }

  private Reply.@Nullable Rejected deleteAll(Path path) {
    if (path.isRoot()) {
      return Reply.Rejected.of(RejectionReason.ROOT, "the root cannot be deleted");
    }
    Node node = find(path);
    if (node == null) {
      return Guard.noNode(path);
    }
    remove(path, node);
    resultPaths.add(path);
    return null;
  }

  /** Removes children first, so that a watcher never sees a node whose parent is gone. */
  private void remove(Path path, Node node) {
    Node last = node;
    if (!node.children().isEmpty()) {
      node.children().forEach((name, child) -> remove(path.trustedChild(name), child));
      last = Objects.requireNonNull(find(path));
    }
    removeEphemeral(path, last);
    tree = tree.with(path, null, revision, timeMillis);
    events.add(new Event(revision, Event.Type.DELETED, path, last));
  }

  private void removeEphemeral(Path path, Node node) {
    if (node.stat().lifetime() instanceof NodeLifetime.Ephemeral ephemeral) {
      Session owner = sessions.get(ephemeral.session());
      if (owner != null) {
        sessions = sessions.plus(owner.id(), owner.withoutEphemeral(path));
      }
    }
  }

  private void replace(Path path, Node node, Event.Type type) {
    tree = tree.with(path, node, revision, timeMillis);
    events.add(new Event(revision, type, path, node));
  }

  /**
   * Checks a single change. {@link Feature#BUDGET_RESERVE} replaces this by {@link
   * #checkNetGrowth}.
   */
  private Reply.@Nullable Rejected checkBudget(long growthBytes) {
    long after = tree.root().subtreeBytes() + growthBytes;
    return settings.has(Feature.BUDGET_RESERVE)
            || growthBytes <= 0
            || after <= settings.dataBudgetBytes()
        ? null
        : overBudget(after);
  }

  /**
   * Checks the net effect of the changes so far. A transaction that does not grow the tree always
   * passes, and one that sets the budget may use the larger of the old and the new one.
   *
   * @param limitBytes applies instead of the budget if it is larger
   */
  Reply.@Nullable Rejected checkNetGrowth(long limitBytes) {
    long after = tree.root().subtreeBytes();
    long budget = Math.max(base.settings().dataBudgetBytes(), settings.dataBudgetBytes());
    return !settings.has(Feature.BUDGET_RESERVE)
            || after <= base.tree().root().subtreeBytes()
            || after <= Math.max(budget, limitBytes)
        ? null
        : overBudget(after);
  }

  private Reply.Rejected overBudget(long bytes) {
    return Reply.Rejected.of(
        RejectionReason.DATA_BUDGET,
        "the tree would weigh "
            + bytes
            + " bytes; the cluster's data budget is "
            + settings.dataBudgetBytes()
            + " bytes: delete something or raise the budget",
        bytes);
  }

  Reply openSession(Command.OpenSession open) {
    if (sessions.containsKey(open.id())) {
      return Reply.Rejected.of(
          RejectionReason.SESSION_EXISTS, "session " + Long.toHexString(open.id()) + " exists");
    }
    if (sessions.size() >= Limits.SESSIONS_MAX) {
      return Reply.Rejected.of(
          RejectionReason.TOO_MANY_SESSIONS,
          "the cluster holds " + sessions.size() + " sessions, as many as it may");
    }
    sessions = sessions.plus(open.id(), Session.opened(open, timeMillis));
    return toReply();
  }

  Reply updateSession(long id, UnaryOperator<Session> change) {
    Session session = sessions.get(id);
    if (session == null) {
      return Guard.noSession(id);
    }
    sessions = sessions.plus(id, change.apply(session));
    return toReply();
  }

  void closeSession(long id) {
    Session session = sessions.get(id);
    if (session == null) {
      return;
    }
    for (Path path : session.ephemerals()) {
      Node node = find(path);
      if (node != null) {
        remove(path, node);
      }
    }
    sessions = sessions.minus(id);
  }

  private Reply.@Nullable Rejected addEphemeral(long sessionId, Path path) {
    Session session = sessions.get(sessionId);
    if (session == null) {
      return Guard.noSession(sessionId);
    }
    if (session.ephemerals().size() >= Limits.SESSION_EPHEMERALS_MAX) {
      return Reply.Rejected.of(
          RejectionReason.TOO_MANY_EPHEMERALS,
          "session "
              + Long.toHexString(sessionId)
              + " owns "
              + session.ephemerals().size()
              + " nodes, as many as it may");
    }
    sessions = sessions.plus(sessionId, session.withEphemeral(path));
    return null;
  }

  void enable(Feature feature) {
    if (!settings.has(feature)) {
      settings = settings.with(feature);
      if (feature == Feature.CLUSTER_CLOCK) {
        // Until now, any member's wall clock could have moved the time ahead of the leader's.
        setClock(steadyMillis, steadyMillis);
      }
    }
  }

  Reply setClock(long atSteadyMillis, long newTimeMillis) {
    if (!settings.has(Feature.CLUSTER_CLOCK)) {
      return Reply.Rejected.of(RejectionReason.NOT_PERMITTED, "the cluster clock is not enabled");
    }
    settings = settings.with(settings.timeline().set(atSteadyMillis, newTimeMillis, timeMillis));
    timeMillis = newTimeMillis;
    return toReply();
  }

  void setDataBudget(long bytes) {
    if (settings.dataBudgetBytes() != bytes) {
      settings = settings.withDataBudget(bytes);
    }
    resultPaths.add(Path.ROOT);
  }

  Reply.Done toReply() {
    List<Reply.ChangeResult> results = new ArrayList<>(resultPaths.size());
    for (Path path : resultPaths) {
      Node node = find(path);
      results.add(
          new Reply.ChangeResult(
              path, node == null ? null : node.stat(), sums.get(results.size())));
    }
    return new Reply.Done(isChanged() ? revision : base.revision(), results);
  }

  private boolean isChanged() {
    return tree != base.tree() || sessions != base.sessions() || settings != base.settings();
  }

  State toState() {
    return isChanged() ? base.withChanges(revision, timeMillis, tree, sessions, settings) : base;
  }

  List<Event> events() {
    return events;
  }
}
