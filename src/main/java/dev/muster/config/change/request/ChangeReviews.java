package dev.muster.config.change.request;

import dev.muster.config.ConfigLimits;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.request.ChangeRequests.Actor;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequest.Resolution;
import dev.muster.config.review.ReviewComment;
import dev.muster.config.review.ReviewEvent;
import dev.muster.config.write.PlannedWrite;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/** Approves, rejects and comments on open change requests. */
public class ChangeReviews {
  private final ChangeRequests requests;

  public ChangeReviews(ChangeRequests requests) {
    this.requests = requests;
  }

  /** Approves a version. Fails if it is not the current one or the actor edited the request. */
  public CompletableFuture<WriteResult> approve(
      String namespace, long number, long version, Actor actor, String message) {
    return requests.update(
        namespace,
        number,
        actor,
        (state, request) -> {
          checkReviewer(request, version, actor, "approve");
          if (!request.approvals().containsKey(actor.name())) {
            Limits.requireAtMost(
                "request.approvals",
                request.approvals().size() + 1L,
                ConfigLimits.APPROVALS_MAX,
                "approvals");
          }
          ReviewComment comment = newComment(request, actor, "approve", message);
          boolean isNew = !request.approvals().containsKey(actor.name());
          return setApprovals(
              namespace,
              request,
              request.approved(actor.name(), comment.atMillis()),
              comment,
              isNew ? ReviewEvent.APPROVED : null);
        });
  }

  /** Withdraws the actor's own approval. Fails if there is none. */
  public CompletableFuture<WriteResult> unapprove(
      String namespace, long number, Actor actor, String message) {
    return requests.update(
        namespace,
        number,
        actor,
        (state, request) -> {
          if (!request.approvals().containsKey(actor.name())) {
            throw new Rejected(
                    ErrorCode.INAPPLICABLE_CHANGE,
                    "'%s' has not approved version %d of change request %d."
                        .formatted(actor.name(), request.version(), number))
                .toException();
          }
          return setApprovals(
              namespace,
              request,
              request.unapproved(actor.name()),
              newComment(request, actor, "unapprove", message),
              ReviewEvent.UNAPPROVED);
        });
  }

  /** Closes a request without publishing it. Fails in the same cases as {@link #approve}. */
  public CompletableFuture<WriteResult> reject(
      String namespace, long number, long version, Actor actor, String reason) {
    return requests.update(
        namespace,
        number,
        actor,
        (state, request) -> {
          checkReviewer(request, version, actor, "reject");
          Bytes comments =
              newComment(request, actor, "reject", reason).appendedTo(request.node().data());
          return RequestWrites.planClosing(
              namespace,
              request,
              Resolution.REJECTED,
              comments,
              ReviewEvent.REJECTED.by(actor.name(), reason));
        });
  }

  /** Adds a comment. Fails if the request's comments or the namespace's quota are full. */
  public CompletableFuture<WriteResult> comment(
      String namespace, long number, Actor actor, String message) {
    return requests.update(
        namespace,
        number,
        actor,
        (state, request) -> {
          Bytes all =
              newComment(request, actor, "comment", message).appendedTo(request.node().data());
          Limits.requireAtMost(
              "request.comments", all.length(), ReviewComment.TOTAL_BYTES_MAX, "bytes");
          List<Guard> guards = new ArrayList<>();

          NamespaceQuota.checkQuota(state, namespace, guards);
          ReviewEvent event = ReviewEvent.COMMENTED.by(actor.name(), message);
          return RequestWrites.planUpdate(
                  namespace, request, request.node().attributes(), all, event)
              .with(guards, List.of());
        });
  }

  private static void checkReviewer(
      ChangeRequest request, long version, Actor actor, String action) {
    if (request.version() != version) {
      throw request.versionConflict(version).toException();
    }
    if (request.editors().contains(actor.name())) {
      throw new Rejected(
              ErrorCode.OWN_CHANGE_REQUEST,
              "You cannot %s a change request that you created or edited.".formatted(action))
          .toException();
    }
  }

  /**
   * Plans an approval update. A comment that does not fit is dropped, so it cannot block a review.
   *
   * @param event null if the approvals stay the same, so that only a comment is reported
   */
  private static PlannedWrite setApprovals(
      String namespace,
      ChangeRequest request,
      PSortedMap<String, String> attributes,
      ReviewComment comment,
      @Nullable ReviewEvent event) {
    Bytes all = comment.appendedTo(request.node().data());
    if (comment.message().isBlank() || all.length() > ReviewComment.TOTAL_BYTES_MAX) {
      return RequestWrites.planUpdate(
          namespace, request, attributes, null, event == null ? null : event.by(comment.by(), ""));
    }
    ReviewEvent reported = event == null ? ReviewEvent.COMMENTED : event;
    return RequestWrites.planUpdate(
        namespace, request, attributes, all, reported.by(comment.by(), comment.message()));
  }

  private ReviewComment newComment(
      ChangeRequest request, Actor actor, String action, String message) {
    return new ReviewComment(
        actor.name(), requests.clock().millis(), request.version(), action, message);
  }
}
