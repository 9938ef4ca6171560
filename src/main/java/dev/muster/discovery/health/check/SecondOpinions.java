package dev.muster.discovery.health.check;

import dev.muster.discovery.InstanceKey;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Asks other nodes to run a probe, to confirm a failure. */
public interface SecondOpinions {
  /** Skips every request, for a node without peers. */
  SecondOpinions NONE =
      (node, question, within) ->
          CompletableFuture.completedFuture(new ProbeResult.NotAsked("no other node is available"));

  /**
   * Asks a node to probe. The future completes in bounded time and never exceptionally. If the node
   * does not respond, the probe counts as skipped.
   *
   * @param within the timeout of the probe on that node
   */
  CompletableFuture<ProbeResult> ask(String node, Question question, Duration within);

  /** Identifies one check of one registration. */
  record Question(InstanceKey key, long createdRevision, String check) {}
}
