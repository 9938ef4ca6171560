package dev.muster.discovery.health.probe;

import dev.muster.concurrent.EventLoops;
import dev.muster.concurrent.Threads;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.outbound.AddressRejectedException;
import dev.muster.store.memory.Heap;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.regex.Pattern;

/**
 * Runs probes on a separate Vert.x instance. That keeps thousands of probes from delaying requests,
 * and keeps each registered path from becoming a series in the server's metrics.
 */
public final class VertxProber implements Prober, AutoCloseable {
  private static final int EVENT_LOOPS = 2;
  private static final int CONCURRENT_LOOKUPS_MAX = 8;
  private static final Pattern NUMERIC = Pattern.compile("[0-9.]+|.*:.*");

  private final AddressPolicy policy;
  private final NameResolver resolver;
  private final Vertx vertx;
  private final ExecutorService lookups =
      Threads.boundedPool(
          "muster-check-lookup",
          CONCURRENT_LOOKUPS_MAX,
          CheckLimits.PROBES_IN_FLIGHT_MIN + Heap.EXTRA_PROBES);

  /** Creates a prober that checks each address against the policy just before it connects. */
  public VertxProber(AddressPolicy policy) {
    this(policy, NameResolver.SYSTEM);
  }

  VertxProber(AddressPolicy policy, NameResolver resolver) {
    this.policy = policy;
    this.resolver = resolver;
    this.vertx = EventLoops.create(EVENT_LOOPS);
  }

  @Override
  public CompletableFuture<ProbeResult> probe(Target target, CheckSpec spec) {
    RunningProbe probe = new RunningProbe(vertx, target, spec);
    if (NUMERIC.matcher(target.address()).matches()) {
      lookUp(probe, NameResolver.SYSTEM); // A numeric address is parsed without a DNS query.
      return probe.result();
    }
    try {
      lookups.execute(() -> lookUp(probe, resolver));
    } catch (RejectedExecutionException full) {
      probe.finish(new ProbeResult.Skipped("too many DNS lookups are in progress"));
    }
    return probe.result();
  }

  private void lookUp(RunningProbe probe, NameResolver nameResolver) {
    if (probe.isDone()) {
      return;
    }
    String name = probe.target().address();
    // A slow DNS server is not a failure of the instance.
    probe.setFallback(new ProbeResult.Skipped("the DNS lookup of " + name + " timed out"));
    try {
      List<InetAddress> resolved = nameResolver.resolve(name);
      InetAddress allowedAddress = policy.allowed().selectAddress(resolved);
      if (!probe.isDone()) {
        probe.markStarted(
            "connecting to " + allowedAddress.getHostAddress() + ":" + probe.target().port());
        start(probe, allowedAddress);
      }
    } catch (UnknownHostException unknown) {
      probe.finish(
          isDnsServerFailure(name, unknown)
              ? new ProbeResult.Skipped("no DNS server responded for " + name)
              : new ProbeResult.Unanswered("the host name " + name + " is not known"));
    } catch (AddressRejectedException rejected) {
      probe.finish(new ProbeResult.Refused(RunningProbe.describe(rejected)));
    } catch (RuntimeException unexpected) {
      probe.fail(unexpected);
    }
  }

  /**
   * Returns whether a lookup may have failed because of the DNS server. The JDK distinguishes
   * EAI_AGAIN from EAI_NONAME only by the C library's message (glibc, musl). A cached failure has
   * only the name as its message, and could be either.
   */
  private static boolean isDnsServerFailure(String name, UnknownHostException unknown) {
    String message = unknown.getMessage();
    return message == null
        || message.equals(name)
        || message.endsWith("Temporary failure in name resolution")
        || message.endsWith("Try again");
  }

  private static void start(RunningProbe probe, InetAddress allowedAddress) {
    CheckSpec spec = probe.spec();
    if (spec instanceof CheckSpec.Http http) {
      HttpProbe.run(probe, http, allowedAddress);
    } else if (spec instanceof CheckSpec.Grpc grpc) {
      new GrpcProbe(probe, grpc).run(allowedAddress);
    } else {
      TcpProbe.run(probe, allowedAddress);
    }
  }

  @Override
  public void close() {
    lookups.shutdownNow();
    vertx.close();
  }
}
