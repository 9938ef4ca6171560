package dev.muster.client;

import dev.muster.client.CachedVersions.Slot;
import dev.muster.client.EffectivePoll.Version;
import dev.muster.client.internal.agent.Agent.Configuration;
import dev.muster.client.internal.agent.Agent.Effective;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An application's effective configuration. A read fails if a secret layer is withheld. */
final class EffectiveFeed implements Configuration {
  private final FeedRequests requests;
  private final String app;
  private final String path;
  private final CachedVersions cache;
  private @Nullable Effective last;
  private String etag = "";
  private boolean hasStarted;

  EffectiveFeed(FeedRequests requests, String app, String path) {
    this.requests = requests;
    this.app = app;
    this.path = path;
    this.cache = new CachedVersions(requests.context().cache(), path);
  }

  @Override
  public Effective read(boolean isLocal) {
    ApiResponse response = requests.read(request(), isLocal);
    Effective before = last;
    if (before != null && response.status() == 304) {
      return before;
    }
    Version version = Version.of(response, response.body());
    if (version.config().layers().isEmpty()
        && (before == null || !requests.isFromThisCluster(before.json()))) {
      throw FeedRequests.lacksItems(
          "No item configures '"
              + app
              + "' in namespace '"
              + requests.context().namespace()
              + "'.");
    }
    cache.encryptIfSecret(version.config());
    etag = response.headers().firstValue("ETag").orElse("\"0\"");
    last = new Effective(version.raw(), version.isMarked());
    hasStarted = true;
    return last;
  }

  @Override
  public Optional<Effective> cached() {
    return Optional.ofNullable(cache.read(Slot.IN_USE))
        .map(version -> new Effective(version.raw(), false));
  }

  @Override
  public void cache(Effective version) {
    EffectiveConfig config = EffectiveConfig.decode(version.json().content(), false);
    cache.write(Slot.IN_USE, new Version(config, version.json(), version.isCanary()));
  }

  @Override
  public void confirm() {
    hasStarted = true;
  }

  @Override
  public List<CompletableFuture<Boolean>> poll() {
    return List.of(requests.poll(request()));
  }

  /**
   * A read without an ETag counts as a start, and could take a canary's seat. The last ETag also
   * keeps a namespace that is created again from sending an empty version.
   */
  private Call request() {
    Call call = Call.get(path);
    if (last != null && requests.isFromThisCluster(last.json())) {
      return call.withHeader("If-None-Match", etag).inCluster(last.json().cluster());
    }
    return hasStarted ? call.withHeader("If-None-Match", "\"0\"") : call;
  }
}
