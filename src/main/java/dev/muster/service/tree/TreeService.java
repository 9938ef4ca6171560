package dev.muster.service.tree;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.config.secret.DataKeys;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Permission;
import dev.muster.service.ServiceOperation;
import dev.muster.service.Versioned;
import dev.muster.service.Visibility;
import dev.muster.service.discovery.InstanceMasking;
import dev.muster.service.tree.TreeViews.BasicStat;
import dev.muster.service.tree.TreeViews.NodeChildren;
import dev.muster.service.tree.TreeViews.NodeData;
import dev.muster.service.tree.TreeViews.NodeDeleted;
import dev.muster.service.tree.TreeViews.NodeEvent;
import dev.muster.service.tree.TreeViews.NodeStat;
import dev.muster.service.tree.TreeViews.NodeSummary;
import dev.muster.service.tree.TreeViews.NodeWritten;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ChangeStream;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.StreamEvent;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.session.Sessions;
import dev.muster.store.tree.NodePutRequest;
import dev.muster.store.tree.RawTree;
import dev.muster.store.tree.ReservedBranches;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.NavigableMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads and watches any node, and writes the nodes outside the reserved branches. */
@Singleton
public class TreeService {
  private final RawTree tree;
  private final Sessions sessions;
  private final BlockingQueries queries;
  private final InstanceMasking masking;

  TreeService(RawTree tree, Sessions sessions, BlockingQueries queries, InstanceMasking masking) {
    this.tree = tree;
    this.sessions = sessions;
    this.queries = queries;
    this.masking = masking;
  }

  /**
   * How to create a node that does not exist yet.
   *
   * @param lifetime null for a persistent node
   * @param sessionSecret proves ownership of an ephemeral node's session
   * @param parents whether to create missing ancestors
   */
  public record CreateOptions(
      @Nullable NodeLifetime lifetime, String sessionSecret, boolean sequential, boolean parents) {
    Action action() {
      return sequential
              || lifetime instanceof NodeLifetime.Ephemeral
              || lifetime instanceof NodeLifetime.Ttl
          ? Action.TRANSIENT_NODE_PUT
          : Action.NODE_PUT;
    }
  }

  /** Reads a node's data. Fails for secrets and encryption keys, whatever the caller's roles. */
  public Uni<Versioned<NodeData>> data(Call call, Path path, ReadOptions options) {
    return poll(call, options, WatchPoint.node(path), state -> observeData(call, state, path));
  }

  private Observation<NodeData> observeData(Call call, State state, Path path) {
    if (path.isAtOrUnder(DataKeys.ALL)) {
      throw new MusterException(
          ErrorCode.NOT_ALLOWED, "Encryption keys cannot be read through the API.");
    }
    Node node = state.tree().find(path);
    if (node == null) {
      return absent(path);
    }
    if (TreeAccess.holdsSecret(state, path, node)) {
      throw TreeAccess.secretDenied(path);
    }
    PrivateZnodes.checkRead(call, path, node);
    return Observation.of(
            node.stat().modifiedRevision(),
            () ->
                new NodeData(
                    masking.visibleData(call, state, path, node),
                    BasicStat.of(node.stat()),
                    InstanceMasking.applies(path, node)))
        .slowIf(InstanceMasking.isSlow(path, node));
  }

  public Uni<Versioned<NodeStat>> stat(Call call, Path path, ReadOptions options) {
    return pollSubtree(call, path, options, node -> NodeStat.of(path, node));
  }

  /** Lists the children that the caller may read, or that lead to a node that it may read. */
  public Uni<Versioned<NodeChildren>> children(
      Call call, Path path, Cursor cursor, ReadOptions options) {
    Permission needed = TreeAccess.permissionFor(Verb.READ, path);
    // No grant covers a part of the root or of /muster.
    boolean isComplete = path.isRoot() || needed.verb() != Verb.READ;
    StateQuery<NodeChildren> query =
        state -> {
          Node node = state.tree().find(path);
          if (node == null) {
            return absent(path);
          }
          Visibility visibility = isComplete ? Visibility.ALL : call.visibility(needed.resource());
          return Observation.ofSubtree(node, () -> children(path, node, cursor, visibility))
              .slowIf(visibility.isFiltered());
        };
    ServiceOperation operation =
        isComplete ? perform(call, Action.READ, Verb.READ, path) : call.list(needed.resource());
    return operation.run(() -> queries.poll(call, options, WatchPoint.subtree(path), query));
  }

  private static NodeChildren children(Path path, Node node, Cursor cursor, Visibility visibility) {
    NavigableMap<String, Node> visible = TreeAccess.visibleChildren(path, node, visibility);
    return cursor.page(
        visible,
        (name, child) ->
            NodeSummary.of(
                name,
                child,
                TreeAccess.visibleChildren(path.child(name), child, visibility).size()),
        (page, next) ->
            new NodeChildren(path.toString(), page, visible.size(), next, visibility.flag()));
  }

  /** Streams the changes that the caller may see. The node need not exist. */
  public Uni<Versioned<ChangeStream>> watch(
      Call call, WatchPoint point, ReadOptions options, long after) {
    ServiceOperation operation =
        point.equals(WatchPoint.subtree(Path.ROOT))
            ? call.perform(Action.BROWSE, Address.ALL)
            : perform(call, Action.READ, Verb.READ, point.path());
    var stream = new ChangeStream(queries, call, point, event -> ifVisible(call, event));
    return operation.run(() -> stream.open(options, after, state -> {}));
  }

  private static @Nullable StreamEvent ifVisible(Call call, Event event) {
    Permission needed = TreeAccess.permissionForEvent(event.path());
    return call.isAllowed(needed.verb(), needed.resource()) ? NodeEvent.of(event) : null;
  }

  /** Creates a node or sets its data. Writing identical data changes nothing. */
  public Uni<Versioned<NodeWritten>> put(
      Call call, Path path, Bytes data, CreateOptions create, Precondition precondition) {
    var write =
        new NodePutRequest(
            path, data, create.lifetime(), create.sequential(), create.parents(), precondition);
    Supplier<CompletionStage<RawTree.Written>> submit =
        () -> {
          RawTree fenced = call.fenced(tree, RawTree::new);
          return create.lifetime() instanceof NodeLifetime.Ephemeral ephemeral
              ? sessions
                  .authenticate(ephemeral.session(), create.sessionSecret())
                  .thenCompose(session -> fenced.put(write))
              : fenced.put(write);
        };
    Predicate<State> isPrivate =
        state -> PrivateZnodes.affectedByPut(state, path, create.sequential());
    return perform(call, create.action(), Verb.WRITE, path)
        .run(() -> writeUnlessPrivate(call, path, isPrivate, submit).map(TreeService::written));
  }

  /**
   * Submits a write, or fails if it affects a private znode and the caller lacks {@code reveal}.
   * The check is linearizable, because this node may not have seen the ACL yet.
   */
  private <T> Uni<T> writeUnlessPrivate(
      Call call, Path path, Predicate<State> isPrivate, Supplier<CompletionStage<T>> submit) {
    Uni<T> write = Uni.createFrom().completionStage(submit);
    if (PrivateZnodes.mayReveal(call, path) || ReservedBranches.isReserved(path)) {
      return write;
    }
    return queries
        .readOnWorker(call, ReadOptions.LINEARIZABLE, isPrivate::test)
        .chain(affected -> {
          if (Boolean.TRUE.equals(affected.value())) {
            call.require(Verb.REVEAL, PrivateZnodes.address(path));
          }
          return write;
        });
  }

  private static Versioned<NodeWritten> written(RawTree.Written write) {
    long version = write.stat().modifiedRevision();
    var node = new NodeWritten(write.path().toString(), version, BasicStat.of(write.stat()));
    return Versioned.at(write.revision(), node).withVersion(version).createdIf(write.created());
  }

  public Uni<Versioned<NodeDeleted>> delete(
      Call call,
      Path path,
      boolean recursive,
      Precondition precondition,
      @Nullable Long unchangedSince) {
    Supplier<CompletionStage<Reply.Done>> submit =
        () -> call.fenced(tree, RawTree::new).delete(path, recursive, precondition, unchangedSince);
    Predicate<State> isPrivate = state -> PrivateZnodes.affectedByDelete(state, path, recursive);
    return perform(call, Action.NODE_DELETE, Verb.WRITE, path)
        .run(() ->
            writeUnlessPrivate(call, path, isPrivate, submit).map(done -> deleted(path, done)));
  }

  private static Versioned<NodeDeleted> deleted(Path path, Reply.Done done) {
    return Versioned.at(done.revision(), new NodeDeleted(path.toString(), done.revision()));
  }

  private <T> Uni<Versioned<T>> pollSubtree(
      Call call, Path path, ReadOptions options, Function<Node, T> view) {
    StateQuery<T> query =
        state -> {
          Node node = state.tree().find(path);
          return node == null ? absent(path) : Observation.ofSubtree(node, () -> view.apply(node));
        };
    return poll(call, options, WatchPoint.subtree(path), query);
  }

  private <T> Uni<Versioned<T>> poll(
      Call call, ReadOptions options, WatchPoint point, StateQuery<T> query) {
    return perform(call, Action.READ, Verb.READ, point.path())
        .run(() -> queries.poll(call, options, point, query));
  }

  private static ServiceOperation perform(Call call, Action action, Verb verb, Path path) {
    Permission needed = TreeAccess.permissionFor(verb, path);
    return call.perform(action).requiring(needed.verb(), needed.resource());
  }

  private static <T> Observation<T> absent(Path path) {
    return Observation.absent(
        () -> new MusterException(ErrorCode.UNKNOWN_NODE, "Node " + path + " does not exist."));
  }
}
