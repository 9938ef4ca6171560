package dev.muster.client;

import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a cluster that is still being set up from wiping what the client has from the previous one.
 *
 * <p>That the new cluster lacks a resource counts as a deletion only once its namespace has others
 * of that kind. Instances must also have had time to register again. Thread-safe.
 */
final class EmptyCluster {
  /** Three heartbeats of a Eureka client, after which running instances have registered. */
  static final long REGISTRATION_MILLIS = 90_000;

  /** A kind of resource, with the path and the field of its listing. */
  enum Kind {
    ITEMS("/configs", "items"),
    SERVICES("/services", "services");

    private final String path;
    private final String field;

    Kind(String path, String field) {
      this.path = path;
      this.field = field;
    }
  }

  /** A request that asks whether a cluster has anything of one kind. */
  private record Probe(String cluster, CompletableFuture<Boolean> isFilled) {}

  private final CallExecutor calls;
  private final String namespace;
  private final long timeoutMillis;
  private final Map<Kind, Probe> probes = new EnumMap<>(Kind.class);

  EmptyCluster(CallExecutor calls, String namespace, long timeoutMillis) {
    this.calls = calls;
    this.namespace = namespace;
    this.timeoutMillis = timeoutMillis;
  }

  /**
   * Decides whether the known version outlasts one that is empty. The result never fails. A poll
   * keeps the known version while the result is pending, and asks again after its next response.
   */
  CompletableFuture<Boolean> keeps(Kind kind, ResourceSnapshot known, ResourceSnapshot empty) {
    // Without an identity, only a revision that the cluster has not reached gives it away.
    boolean isReplaced =
        known.isForeignTo(empty.cluster())
            || (!known.cluster().equals(empty.cluster()) && known.asOf() > empty.asOf());
    if (!isReplaced) {
      return CompletableFuture.completedFuture(false);
    }
    if (kind == Kind.SERVICES && calls.cluster().hasMovedWithin(REGISTRATION_MILLIS)) {
      return CompletableFuture.completedFuture(true);
    }
    return isFilled(kind, empty.cluster()).thenApply(isFilled -> !isFilled);
  }

  /** Like {@link #keeps}, but false at once unless only the known version has content. */
  CompletableFuture<Boolean> keeps(
      Resource resource, @Nullable ResourceSnapshot known, ResourceSnapshot latest) {
    Kind kind = resource.kind();
    return kind == null
            || known == null
            || known.cluster().equals(latest.cluster())
            || !resource.isEmpty(latest)
            || resource.isEmpty(known)
        ? CompletableFuture.completedFuture(false)
        : keeps(kind, known, latest);
  }

  /** Returns the reason that a subscription gives while it keeps the previous cluster's version. */
  static MusterException failure(String path) {
    return new MusterException(
        MusterException.UNAVAILABLE,
        "The servers belong to another cluster, which has nothing for " + path + " yet");
  }

  private CompletableFuture<Boolean> isFilled(Kind kind, String cluster) {
    Probe probe = new Probe(cluster, new CompletableFuture<>());
    synchronized (this) {
      Probe last = probes.get(kind);
      if (last != null && last.cluster.equals(cluster) && last.isFilled.getNow(true)) {
        return last.isFilled; // It is in flight, or has found something.
      }
      probes.put(kind, probe);
    }
    Call call = Call.get(ApiPaths.namespace(namespace) + kind.path + "?limit=1").inCluster(cluster);
    var unused =
        calls
            .tryEachServer(call, timeoutMillis)
            .thenApply(response -> hasEntries(response, kind))
            .whenComplete((found, failure) -> probe.isFilled.complete(failure == null && found));
    return probe.isFilled;
  }

  private static boolean hasEntries(ApiResponse response, Kind kind) {
    return response.status() == 200 && !JsonBody.of(response).objects(kind.field).isEmpty();
  }
}
