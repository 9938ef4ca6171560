package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.internal.cache.DiskCache;
import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.codec.Texts;
import java.net.URI;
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
    launch(starts, expected).close();
  }

  private Muster launch(boolean starts, Long... expected) throws Exception {
    server.always(FakeServer.problem(401, "not-authenticated", ""));
    Application application =
        new Application(new CopyOnWriteArrayList<>(), new CompletableFuture<>());
    Muster process = builder().cacheDirectory(directory).build();
    process.applyEffective(QUERY, application).ready().get();
    if (starts) {
      application.started.complete(null);
    }
    Await.until("the versions", () -> application.offered.size() >= expected.length);
    assertEquals(List.of(expected), application.offered);
    return process;
  }

  @Test
  void aStartInAnotherJvmHasFailedOnlyOnceThatJvmHasEnded() throws Exception {
    cache("#started", 1);
    cache("", 2);
    server.always(FakeServer.problem(401, "not-authenticated", ""));
    Process first =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                EndlessStart.class.getName(),
                server.uri().toString(),
                directory.toString())
            .start();
    try {
      assertEquals("[2]", first.inputReader().readLine());
      run(false, 2L);
    } finally {
      first.destroyForcibly().waitFor();
    }
    run(false, 1L);
  }

  static final class EndlessStart {
    public static void main(String[] arguments) throws Exception {
      var application = new Application(new CopyOnWriteArrayList<>(), new CompletableFuture<>());
      try (Muster process =
          Muster.builder()
              .server(URI.create(arguments[0]))
              .namespace("shop")
              .cacheDirectory(Path.of(arguments[1]))
              .build()) {
        process.applyEffective(QUERY, application).ready().get();
        System.out.println(application.offered);
        System.in.readAllBytes();
      }
    }
  }

  @Test
  void failingStartsThatAlwaysOverlapStillReachTheOlderVersion() throws Exception {
    cache("#started", 1);
    cache("", 2);
    Muster first = launch(false, 2L);
    Muster second = launch(false, 2L);
    first.close();
    first = launch(true, 1L, 2L);
    second.close();
    run(true, 1L, 2L);
    first.close();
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
