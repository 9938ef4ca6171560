package dev.muster.config.change.request;

import dev.muster.config.WriteResult;
import dev.muster.config.change.Plan;
import dev.muster.config.history.Origin;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequest.Resolution;
import dev.muster.config.review.ReviewComment;
import dev.muster.config.review.ReviewEvent;
import dev.muster.config.write.PlannedWrite;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.WhenFull;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/** Plans the transactions that store, update and close the nodes of a change request. */
final class RequestWrites {
  private static final int LISTED_COMMITS_MAX = 20;

  private RequestWrites() {}

  /**
   * Plans the transaction that stores a plan as a new request, or as the next version of one.
   *
   * <p>If the editor has the same request open already, the result is that request. So a caller
   * that has lost the response can repeat the call.
   *
   * @param bases the base revisions that the caller declared, by item
   * @param alongside returns more changes for the transaction, given the request's number
   */
  static PlannedWrite planVersion(
      RequestContents contents,
      Plan plan,
      Map<String, Long> bases,
      @Nullable ChangeRequest replaced,
      String editor,
      LongFunction<List<Change>> alongside) {

    String namespace = plan.namespace();
    Publication publication = plan.changeSet().publication();
    Origin origin = plan.changeSet().origin();
    Path all = ChangeRequest.path(namespace);
    Node existing = plan.state().tree().find(all);
    long next = existing == null ? 1 : existing.stat().childrenCreated() + 1L;
    long number = replaced == null ? next : replaced.number();
    Path path = ChangeRequest.path(namespace, number);
    List<Guard> guards = new ArrayList<>(List.of(new Guard.Exists(NamespaceNodes.path(namespace))));
    List<Change> changes = new ArrayList<>(alongside.apply(number));
    boolean isRepeatable = replaced == null && changes.isEmpty();
    PSortedMap<String, String> attributes;
    if (replaced == null) {
      attributes = ChangeRequest.versionAttributes(1, Set.of(editor), publication, origin);
      guards.add(new Guard.Absent(path));
      changes.add(new Change.Ensure(all, NodeLifetime.persistent()));
      if (existing != null) {
        RequestContents.evictClosed(plan.state(), all, existing, changes);
      }
      changes.add(
          new Change.Create(path, Bytes.EMPTY, attributes, NodeLifetime.persistent(), false));
    } else {
      attributes = replaced.revised(editor, publication, origin);
      guards.add(unchangedGuard(namespace, replaced));
      replaced
          .node()
          .children()
          .keySet()
          .forEach(item -> changes.add(new Change.Delete(path.child(item))));
    }
    attributes = ChangeRequest.withEndsRollouts(attributes, plan.changeSet().endsRollouts());
    contents.add(plan, bases, path, guards, changes);
    ChangeRequest earlier = isRepeatable ? findSame(contents, plan, bases, attributes) : null;
    if (earlier != null) {
      return planUpdate(namespace, earlier, attributes, null, null);
    }
    changes.add(new Change.Put(path, withCommits(plan, replaced, editor), attributes));
    // Closing the request writes its nodes again, without their contents.
    plan.checkSize(changes.stream().map(RequestWrites::withoutData).toList());
    ReviewEvent event = replaced == null ? ReviewEvent.OPENED : ReviewEvent.UPDATED;
    List<String> items = plan.steps().stream().map(Plan.Step::item).toList();
    return planWrite(number, guards, changes)
        .withEvent(event.about(namespace, number, attributes, items))
        .withWhenFull(WhenFull.EVICT);
  }

  /** Finds the request with a plan's items and these attributes, which name its editor. */
  private static @Nullable ChangeRequest findSame(
      RequestContents contents,
      Plan plan,
      Map<String, Long> bases,
      PSortedMap<String, String> attributes) {
    return plan.state().tree().children(ChangeRequest.path(plan.namespace())).entrySet().stream()
        .filter(entry -> entry.getValue().attributes().equals(attributes))
        .map(entry -> ChangeRequest.read(entry.getKey(), entry.getValue()))
        .filter(request -> contents.matches(request, plan, bases))
        .findFirst()
        .orElse(null);
  }

  /** Returns the comments of a request, and one that lists its commits if there are several. */
  private static Bytes withCommits(Plan plan, @Nullable ChangeRequest replaced, String editor) {
    Bytes before = replaced == null ? Bytes.EMPTY : replaced.node().data();
    List<Origin.GitCommit> commits = new ArrayList<>(plan.changeSet().origin().commits());
    Collections.reverse(commits);
    if (commits.size() < 2) {
      return before;
    }
    String text =
        commits.stream()
            .limit(LISTED_COMMITS_MAX)
            .map(at -> "%.10s %s (%s)".formatted(at.id(), at.subject(), at.author()))
            .collect(
                Collectors.joining(
                    "\n", "", commits.size() > LISTED_COMMITS_MAX ? "\nand earlier commits" : ""));
    long version = replaced == null ? 1 : replaced.version() + 1;
    Bytes after =
        new ReviewComment(editor, plan.state().timeMillis(), version, "commits", text)
            .appendedTo(before);
    // Half of the space is left to the reviewers.
    return after.length() <= ReviewComment.TOTAL_BYTES_MAX / 2 ? after : before;
  }

  private static Change withoutData(Change change) {
    return change instanceof Change.Put put
        ? new Change.Put(put.path(), Bytes.EMPTY, put.attributes())
        : change;
  }

  /**
   * Plans an update of a request that must be unchanged.
   *
   * @param comments all of its comments, or null to keep them
   * @param event null only if the update changes nothing that a webhook reports
   */
  static PlannedWrite planUpdate(
      String namespace,
      ChangeRequest request,
      PSortedMap<String, String> attributes,
      @Nullable Bytes comments,
      @Nullable ReviewEvent event) {
    Path path = ChangeRequest.path(namespace, request.number());
    Change change =
        comments == null
            ? new Change.SetAttributes(path, attributes)
            : new Change.Put(path, comments, attributes);
    PlannedWrite write =
        planWrite(request.number(), List.of(unchangedGuard(namespace, request)), List.of(change));
    return event == null ? write : write.withEvent(event.about(namespace, request, attributes));
  }

  /** Like {@link #planUpdate}, for an update that closes the request. */
  static PlannedWrite planClosing(
      String namespace,
      ChangeRequest request,
      Resolution resolution,
      @Nullable Bytes comments,
      ReviewEvent event) {
    return planUpdate(namespace, request, request.closed(resolution), comments, event)
        .with(List.of(), request.dropContents(namespace));
  }

  static PlannedWrite planWithdrawal(String namespace, ChangeRequest request) {
    return planClosing(namespace, request, Resolution.WITHDRAWN, null, ReviewEvent.WITHDRAWN);
  }

  /** Plans a transaction whose last change is to the request's node. */
  private static PlannedWrite planWrite(long number, List<Guard> guards, List<Change> changes) {
    return new PlannedWrite(
        guards,
        changes,
        done ->
            new WriteResult.RequestUpdated(
                done.revision(),
                number,
                PlannedWrite.written(done, WriteResult.Effect.REPLACED, 0, true).stat()));
  }

  private static Guard unchangedGuard(String namespace, ChangeRequest request) {
    return new Guard.Unchanged(
        ChangeRequest.path(namespace, request.number()), request.node().stat().subtreeRevision());
  }
}
