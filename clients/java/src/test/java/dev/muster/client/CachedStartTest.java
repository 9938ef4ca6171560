package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.internal.cache.DiskCache;
import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.codec.Texts;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which cached version an application starts with while no server responds. */
@Timeout(60)
class CachedStartTest extends ClientFixture {
  private static final EffectiveQuery QUERY = EffectiveQuery.ofApp("cart");
  @TempDir Path directory;

  private record Application(List<Long> offered, CompletableFuture<Void> started)
      implements ConfigApplier {
    @Override
    public Set<String> apply(EffectiveConfig config) {
      offered.add(config.layers().get(0).revision());
      return Set.of();
    }
  }

  private void cache(String suffix, long revision) throws Exception {
    String json =
        "{\"layers\":[{\"item\":\"a\",\"revision\":"
            + revision
            + "}],\"ignored\":[],\"properties\":[]}";
    new DiskCache(directory)
        .writeWatched(
            QUERY.path("shop", "") + suffix,
            new ResourceSnapshot("", revision, revision, "application/json", Texts.utf8(json)));
  }

  /** Runs one process, and checks the revisions that it is offered. */
  private void run(boolean starts, Long... expected) throws Exception {
    server.always(FakeServer.problem(401, "not-authenticated", ""));
    Application application =
        new Application(new CopyOnWriteArrayList<>(), new CompletableFuture<>());
    try (Muster process = builder().cacheDirectory(directory).build()) {
      process.applyEffective(QUERY, application).ready().get();
      if (starts) {
        application.started.complete(null);
      }
      Await.until("the versions", () -> application.offered.size() >= expected.length);
      assertEquals(List.of(expected), application.offered);
    }
  }

  @Test
  void failedStartsGoThroughAllVersionsAndBeginAgain() throws Exception {
    cache("#started", 1);
    cache("", 2);
    cache("#untried", 3);
    run(false, 3L);
    run(false, 2L);
    run(false, 1L);
    run(true, 3L);
    run(true, 3L);
  }

  @Test
  void aValueThatWasAppliedLiveButPreventsAStartCostsOneStart() throws Exception {
    cache("", 1); // The only entry that version 0.4.0 always writes.
    run(true, 1L);
    cache("", 2);
    run(false, 2L);
    run(true, 1L, 2L);
    run(true, 1L, 2L);
  }
}
