package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.junit.platform.commons.support.ReflectionSupport;

/** Sends requests to a framework's HTTP server, and checks how its client has counted them. */
public final class CountingContract {
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final RequestCounter counter;
  private final URI base;
  private long all;
  private long serverErrors;
  private long clientErrors;

  /** The server must be idle, and respond to {@code ok} below the base. */
  public CountingContract(Muster client, String base) {
    this.counter = client.requestCounter();
    this.base = URI.create(base);
    long[] earlier = counts();
    all = earlier[0];
    serverErrors = earlier[1];
    clientErrors = earlier[2];
  }

  /** Returns a counter with its own clock, for a test without a client. */
  public static RequestCounter newCounter(LongSupplier clockMillis) {
    return new RequestCounter(clockMillis);
  }

  public void assertCounted(String path, int status) throws Exception {
    assertEquals(status, statusOf(get(path, "curl")), path);
    expect(path, status);
  }

  /** Checks that an exception is a server error, although the caller gets a 200. */
  public void assertHiddenFailure(String path) throws Exception {
    assertEquals(200, statusOf(get(path, "curl")), path);
    expect(path, 500);
  }

  public void assertIgnored(String path, String userAgent) throws Exception {
    assertEquals(200, statusOf(get(path, userAgent)), path);
    assertCounted("ok", 200);
  }

  /**
   * Checks that a hanging request is slow while it hangs, and that an older stream is not.
   *
   * @param release ends the response of {@code stream}, and makes {@code hang} fail
   */
  public void assertOnlyTheWaitForAResponseIsSlow(Runnable release) throws Exception {
    var stream = get("stream", "curl");
    stream.join();
    long before = slowerThanASecond();
    var hanging = get("hang", "curl");
    Await.until("the hanging request is slow", () -> slowerThanASecond() > before);
    Thread.sleep(200); // If it was the stream instead, both are slow now.
    release.run();
    assertEquals(200, statusOf(stream));
    assertEquals(500, statusOf(hanging));
    all++;
    expect("hang", 500);
    assertEquals(before + 1, slowerThanASecond());
  }

  private long[] counts() {
    return counts(counter);
  }

  /** Uses reflection, because Quarkus gives this class another loader than the client. */
  public static long[] counts(RequestCounter counter) {
    var method = ReflectionSupport.findMethod(RequestCounter.class, "counts").orElseThrow();
    return (long[]) ReflectionSupport.invokeMethod(method, counter);
  }

  private long slowerThanASecond() {
    return counts()[6];
  }

  /** Waits for one more request. A server may count it just after its response. */
  public void expect(String path, int status) throws InterruptedException {
    all++;
    serverErrors += status / 100 == 5 ? 1 : 0;
    clientErrors += status / 100 == 4 ? 1 : 0;
    Await.until(
        path + " is counted once, as " + status,
        () -> {
          long[] counts = counts();
          return counts[0] == all && counts[1] == serverErrors && counts[2] == clientErrors;
        });
  }

  private CompletableFuture<HttpResponse<InputStream>> get(String path, String userAgent) {
    var request = HttpRequest.newBuilder(base.resolve(path)).header("User-Agent", userAgent);
    return http.sendAsync(request.build(), BodyHandlers.ofInputStream());
  }

  private static int statusOf(CompletableFuture<HttpResponse<InputStream>> response)
      throws IOException {
    try (InputStream body = response.join().body()) {
      body.readAllBytes();
    }
    return response.join().statusCode();
  }
}
