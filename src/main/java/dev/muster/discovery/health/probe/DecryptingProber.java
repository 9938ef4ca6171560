package dev.muster.discovery.health.probe;

import dev.muster.discovery.health.check.CheckCredentials;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.store.core.State;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Decrypts a check's credentials on a worker before it is probed. A node that cannot decrypt them
 * skips the probe, so that its peers are asked, and the instance is not blamed.
 */
public record DecryptingProber(
    Prober prober, CheckCredentials credentials, Supplier<State> state, Executor workers)
    implements Prober {
  @Override
  public CompletableFuture<ProbeResult> probe(Target target, CheckSpec spec) {
    if (!(spec instanceof CheckSpec.Http http) || http.encrypted() == null) {
      return prober.probe(target, spec);
    }
    CompletableFuture<ProbeResult> result = new CompletableFuture<>();
    workers.execute(() -> {
      try {
        CompletableFuture<ProbeResult> probe =
            prober.probe(target, credentials.decrypt(state.get(), spec));
        var unusedResult = probe.thenAccept(result::complete);
        var unusedCancellation = result.whenComplete((done, failure) -> probe.cancel(false));
      } catch (RuntimeException failure) {
        result.complete(new ProbeResult.Skipped("the node cannot decrypt the check"));
      }
    });
    return result;
  }
}
