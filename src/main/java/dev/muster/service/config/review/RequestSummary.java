package dev.muster.service.config.review;

import dev.muster.config.harm.Harm;
import dev.muster.config.review.ChangeRequest;
import dev.muster.store.core.State;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change request without its contents. {@code makers} are its editors, {@code at} is its
 * scheduled time, and {@code missed} is why a scheduled publish failed.
 */
public record RequestSummary(
    long number,
    String state,
    @Nullable String outcome,
    long version,
    List<String> makers,
    String author,
    String message,
    @Nullable String bake,
    @Nullable List<String> allowed,
    List<String> items,
    int itemCount,
    List<Approval> approvals,
    @Nullable String at,
    @Nullable String missed,
    String created,
    String modified,
    long revision) {
  /** The items that a summary names, and the fewest on a page of a request. */
  static final int ITEMS_MAX = 32;

  /** An approval of the current version. */
  public record Approval(String by, String at) {}

  static RequestSummary of(State state, String namespace, ChangeRequest request) {
    ChangeRequest.Outcome outcome = request.outcome();
    boolean isRolledBack =
        request.resolution() == ChangeRequest.Resolution.PUBLISHED
            && request.rollbackRevision(state, namespace) != 0;
    return new RequestSummary(
        request.number(),
        request.state(),
        isRolledBack ? "rolled-back" : outcome == null ? null : outcome.text(),
        request.version(),
        List.copyOf(request.editors()),
        request.publication().author(),
        request.publication().message(),
        request.publication().skipsBake() ? "0s" : null,
        Harm.names(request.publication().allowed()),
        request.itemNames().limit(ITEMS_MAX).toList(),
        request.node().children().size(),
        request.approvals().entrySet().stream()
            .map(each ->
                new Approval(each.getKey(), Instant.ofEpochMilli(each.getValue()).toString()))
            .toList(),
        request.scheduledAtMillis() == 0
            ? null
            : Instant.ofEpochMilli(request.scheduledAtMillis()).toString(),
        request.scheduleFailure().isEmpty() ? null : request.scheduleFailure(),
        Instant.ofEpochMilli(request.node().stat().createdMillis()).toString(),
        Instant.ofEpochMilli(request.node().stat().modifiedMillis()).toString(),
        request.node().stat().subtreeRevision());
  }
}
