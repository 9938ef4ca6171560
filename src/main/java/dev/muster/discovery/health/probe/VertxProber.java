package dev.muster.discovery.health.probe;

import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.health.check.AddressRefusedException;
import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.ProbeResult;
import dev.muster.discovery.health.check.Prober;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Runs probes on a separate Vert.x instance. That keeps thousands of probes from delaying requests,
 * and keeps each registered path from becoming a series in the server's metrics.
 */
public final class VertxProber implements Prober, AutoCloseable {
  private static final int EVENT_LOOPS = 2;
  private static final int LOOKUPS_AT_ONCE_MAX = 8;
  private static final Pattern NUMERIC = Pattern.compile("[0-9.]+|.*:.*");

  private final AddressPolicy policy;
  private final NameResolver resolver;
  private final Vertx vertx;
  private final ThreadPoolExecutor lookups;

  /** Creates a prober that checks each address against the policy just before it connects. */
  public VertxProber(AddressPolicy policy) {
    this(policy, NameResolver.SYSTEM);
  }

  VertxProber(AddressPolicy policy, NameResolver resolver) {
    this.policy = policy;
    this.resolver = resolver;
    this.vertx =
        Vertx.vertx(
            new VertxOptions()
                .setEventLoopPoolSize(EVENT_LOOPS)
                .setWorkerPoolSize(2)
                .setInternalBlockingPoolSize(2)
                .setFileSystemOptions(
                    new FileSystemOptions()
                        .setFileCachingEnabled(false)
                        .setClassPathResolvingEnabled(false)));
    this.lookups =
        new ThreadPoolExecutor(
            LOOKUPS_AT_ONCE_MAX,
            LOOKUPS_AT_ONCE_MAX,
            30,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(2 * CheckLimits.PROBES_UNDER_WAY_MAX),
            task -> {
              Thread thread = new Thread(task, "muster-check-lookup");
              thread.setDaemon(true);
              return thread;
            });
    lookups.allowCoreThreadTimeOut(true);
  }

  @Override
  public CompletableFuture<ProbeResult> probe(Target target, CheckSpec spec) {
    Attempt attempt = new Attempt(vertx, target, spec);
    if (NUMERIC.matcher(target.address()).matches()) {
      lookUp(attempt, NameResolver.SYSTEM); // A numeric address is parsed without a DNS query.
      return attempt.result();
    }
    try {
      lookups.execute(() -> lookUp(attempt, resolver));
    } catch (RejectedExecutionException full) {
      attempt.finish(new ProbeResult.NotAsked("too many DNS lookups are in progress"));
    }
    return attempt.result();
  }

  private void lookUp(Attempt attempt, NameResolver by) {
    if (attempt.isOver()) {
      return;
    }
    String name = attempt.target().address();
    // A slow DNS server is not a failure of the instance.
    attempt.known(new ProbeResult.NotAsked("the DNS lookup of " + name + " timed out"));
    try {
      List<InetAddress> resolved = by.resolve(name);
      InetAddress judged = policy.judge(resolved);
      if (!attempt.isOver()) {
        attempt.begun("connecting to " + judged.getHostAddress() + ":" + attempt.target().port());
        start(attempt, judged);
      }
    } catch (UnknownHostException unknown) {
      attempt.finish(
          isNameServersFault(name, unknown)
              ? new ProbeResult.NotAsked("no DNS server responded for " + name)
              : ProbeResult.critical("the host name " + name + " is not known"));
    } catch (AddressRefusedException refused) {
      attempt.finish(ProbeResult.critical(Attempt.describe(refused)));
    } catch (RuntimeException unexpected) {
      attempt.failed(unexpected);
    }
  }

  /**
   * Returns whether a lookup may have failed because of the DNS server. The JDK distinguishes
   * EAI_AGAIN from EAI_NONAME only by the C library's message (glibc, musl). A cached failure has
   * only the name as its message, and could be either.
   */
  private static boolean isNameServersFault(String name, UnknownHostException unknown) {
    String message = unknown.getMessage();
    return message == null
        || message.equals(name)
        || message.endsWith("Temporary failure in name resolution")
        || message.endsWith("Try again");
  }

  private static void start(Attempt attempt, InetAddress judged) {
    CheckSpec spec = attempt.spec();
    if (spec instanceof CheckSpec.Http http) {
      HttpProbe.run(attempt, http, judged);
    } else if (spec instanceof CheckSpec.Grpc grpc) {
      GrpcProbe.run(attempt, grpc, judged);
    } else {
      TcpProbe.run(attempt, judged);
    }
  }

  @Override
  public void close() {
    lookups.shutdownNow();
    vertx.close();
  }
}
