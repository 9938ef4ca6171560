package dev.muster.protocol.rest;

import dev.muster.cluster.Ports;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import io.quarkus.test.junit.QuarkusTestProfile;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Configures a node that serves DNS, and checks one address with a stub prober. */
public class DnsAndChecks implements QuarkusTestProfile {
  @Override
  public Map<String, String> getConfigOverrides() {
    return Map.of(
        "muster.checks.allow", "127.0.0.1/32",
        "muster.dns.enabled", "true",
        "muster.dns.port", Integer.toString(Ports.free()),
        "muster.zookeeper.port", Integer.toString(Ports.free()),
        "muster.dns.domain", "cluster.example.",
        "muster.dns.ttl", "2s");
  }

  @Override
  public Set<Class<?>> getEnabledAlternatives() {
    return Set.of(StubProber.class);
  }

  /** Records the targets, and returns the result that the test has set. */
  @Alternative
  @Singleton
  public static class StubProber implements Prober {
    public final Set<Target> targets = ConcurrentHashMap.newKeySet();
    public volatile ProbeResult result = ProbeResult.critical("HTTP 503");

    @Override
    public CompletableFuture<ProbeResult> probe(Target target, CheckSpec spec) {
      targets.add(target);
      return CompletableFuture.completedFuture(result);
    }
  }
}
