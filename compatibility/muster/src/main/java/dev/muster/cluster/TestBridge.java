package dev.muster.cluster;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** A bridge from the namespace {@code default}, which exists until it is closed. */
final class TestBridge implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final MusterClient HTTP = new MusterClient(TIMEOUT);
  private static final String NAMESPACE = "/api/v1/namespaces/default";
  private static final String PATH = NAMESPACE + "/bridges/old";

  @FunctionalInterface
  interface Query {
    Object run(URI registry) throws IOException;
  }

  private final URI muster;
  private final URI old;

  TestBridge(URI muster, String type, URI old, String services) throws IOException {
    this.muster = muster;
    this.old = old;
    HTTP.putJson(muster, NAMESPACE, Map.of()).expect(200, 201);
    Await.until(
        TIMEOUT,
        () -> "all members support bridges",
        () -> HTTP.get(muster, "/api/v1/cluster/settings").text().matches("(?si).*bridges.*"));
    HTTP.putJson(
            muster,
            PATH,
            Map.of("type", type, "url", old.toString(), "services", List.of(services)))
        .expect(201);
  }

  /** Waits until the other registry gives the result that the origin gives now. */
  void awaitSame(Query query, URI origin) throws IOException {
    Object expected = query.run(origin);
    var actual = new AtomicReference<Object>();
    Await.until(
        TIMEOUT,
        () -> "the copy is " + expected + ", not " + actual,
        () -> {
          actual.set(query.run(origin.equals(old) ? muster : old));
          return expected.equals(actual.get());
        });
  }

  /** Deletes the bridge. With Eureka, it outlasts its copies by the time of the response cache. */
  void delete() throws IOException {
    HTTP.delete(muster, PATH).expect(200, 202);
  }

  /** Deletes the bridge at once, without cleaning up the old registry. */
  @Override
  public void close() throws IOException {
    HTTP.delete(muster, PATH + "?force=true").expect(200, 404);
  }
}
