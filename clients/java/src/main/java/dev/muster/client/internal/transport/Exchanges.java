package dev.muster.client.internal.transport;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.ResponseInfo;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Sends requests without starting a thread for each response.
 *
 * <p>The JDK completes the future of {@code sendAsync} on the default executor of {@link
 * CompletableFuture}. With up to two cores, that executor starts a new thread for every task. A
 * future that is already complete needs no task, so this class takes the response from the body's
 * subscriber, and completes the JDK's future before the JDK learns that the body has ended.
 */
final class Exchanges {
  private Exchanges() {}

  /** Sends a request, and converts its response. Cancelling the future aborts the request. */
  static <T> CompletableFuture<T> send(
      HttpClient client, HttpRequest request, BiFunction<ResponseInfo, byte[], T> convert) {
    CompletableFuture<T> result = new CompletableFuture<>();
    // The body can arrive before sendAsync has returned.
    CompletableFuture<CompletableFuture<?>> started = new CompletableFuture<>();
    BodyHandler<Void> handler =
        head ->
            new LimitedBody<>(
                HttpTransport.RESPONSE_BYTES_MAX,
                head.headers().allValues("Content-Encoding").contains("gzip"),
                body ->
                    started.thenAccept(exchange -> {
                      T response = convert.apply(head, body);
                      // After a 204, only the JDK's future shows that the connection is free.
                      if (head.statusCode() != 204) {
                        exchange.complete(null);
                      }
                      var unused = exchange.thenRun(() -> result.complete(response));
                    }));
    CompletableFuture<?> exchange = client.sendAsync(request, handler);
    var unused =
        exchange.whenComplete((ignored, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
          }
        });
    var unusedAfter = result.whenComplete((ignored, failure) -> exchange.cancel(true));
    started.complete(exchange);
    return result;
  }
}
