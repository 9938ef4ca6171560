package dev.muster.discovery.health.runner;

import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.instance.Health;
import org.jspecify.annotations.Nullable;

/**
 * Decides a check's result from what the nodes saw, in the order in which they were asked. The
 * result's output starts with the names of the nodes that it comes from. Not thread-safe.
 *
 * <ul>
 *   <li>A response of the target decides. With {@code secondOpinion}, a critical one is a failure.
 *   <li>A failure decides once a second node has failed too.
 *   <li>If no node is left to ask, the first failure stands. A node that cannot or may not probe
 *       says nothing about the instance.
 * </ul>
 */
final class Opinions {
  private record Opinion(String nodes, Health health, String output) {}

  private final boolean doubtsResponses;
  private @Nullable Opinion decision;
  private @Nullable Opinion failure;

  Opinions(boolean doubtsResponses) {
    this.doubtsResponses = doubtsResponses;
  }

  void add(String node, ProbeResult result) {
    if (result instanceof ProbeResult.Completed response) {
      if (doubtsResponses && response.health() == Health.CRITICAL) {
        addFailure(node, response.output());
      } else {
        decision = new Opinion(node, response.health(), response.output());
      }
    } else if (result instanceof ProbeResult.Unanswered) {
      addFailure(node, result.output());
    }
  }

  private void addFailure(String node, String output) {
    if (failure == null) {
      failure = new Opinion(node, Health.CRITICAL, output);
    } else {
      decision = new Opinion(failure.nodes + " and " + node, Health.CRITICAL, failure.output);
    }
  }

  /** Returns whether no further node needs to be asked. */
  boolean isDecided() {
    return decision != null;
  }

  boolean hasFailure() {
    return failure != null;
  }

  /** Returns the result that stands if no further node is asked, or null if there is none. */
  ProbeResult.@Nullable Completed result() {
    Opinion stands = decision != null ? decision : failure;
    return stands == null
        ? null
        : new ProbeResult.Completed(stands.health, stands.nodes + ": " + stands.output);
  }
}
