package dev.muster.quarkus.internal.counting;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.CountingContract;
import dev.muster.client.RequestCounter;
import dev.muster.client.internal.framework.Probes;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests counting on a plain Vert.x server, whose only event loop also runs the client. */
@ParameterizedClass
@EnumSource(
    value = HttpVersion.class,
    names = {"HTTP_1_1", "HTTP_2"})
class CountingHandlerTest {
  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final AtomicLong clockMillis = new AtomicLong();
  private final RequestCounter counter = CountingContract.newCounter(clockMillis::get);
  private final Router router = Router.router(vertx);
  private final Route counting =
      router.route().handler(new CountingHandler(counter, new Probes(List.of())));
  private final HttpClient client;

  CountingHandlerTest(HttpVersion version) throws Exception {
    int port =
        await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort();
    client =
        vertx.createHttpClient(
            new HttpClientOptions()
                .setProtocolVersion(version)
                .setDefaultHost("127.0.0.1")
                .setDefaultPort(port));
  }

  @AfterEach
  void close() throws Exception {
    await(vertx.close());
  }

  @Test
  void theSameHooksRunWithAndWithoutCounting() throws Exception {
    List<String> hooks = new CopyOnWriteArrayList<>();
    router
        .route()
        .handler(context -> {
          context.response().headersEndHandler(unused -> hooks.add("response's headers"));
          context.response().endHandler(unused -> hooks.add("response's end"));
          if (context.request().path().equals("/both")) {
            context.addHeadersEndHandler(unused -> hooks.add("router's headers"));
            context.addEndHandler(unused -> hooks.add("router's end"));
          }
          context.end();
        });
    for (int round = 0; round < 2; round++) {
      await(request("/one").send());
      await(request("/both").send());
      assertEquals(
          List.of("response's headers", "response's end", "router's headers", "router's end"),
          hooks);
      assertCounts(2, 0, 0);
      hooks.clear();
      counting.disable();
    }
  }

  @Test
  void aRequestEndsWhenItsCallerLeaves() throws Exception {
    Promise<Void> arrived = Promise.promise();
    Promise<Void> left = Promise.promise();
    router
        .route("/hang")
        .handler(context -> {
          context.addEndHandler(unused -> left.complete());
          arrived.complete();
        });
    await(request("/missing").send());
    HttpClientRequest hanging = request("/hang");
    hanging.end();
    await(arrived.future());
    hanging.reset();
    await(left.future());
    await(request("/missing").send());
    assertCounts(2, 0, 2);
  }

  @Test
  void countsAGrpcCallOnlyIfTheRouterRefusesIt() throws Exception {
    router
        .route("/:status")
        .blockingHandler(context ->
            context.response().setStatusCode(Integer.parseInt(context.pathParam("status"))).end());
    await(request("/200").putHeader("Content-Type", "application/grpc").send());
    await(request("/401").putHeader("Content-Type", "application/grpc").send());
    assertCounts(1, 0, 1);
  }

  /** Advances the clock, so that a request that has stayed open would show as slow. */
  private void assertCounts(long all, long serverErrors, long clientErrors) {
    clockMillis.addAndGet(60_000);
    assertArrayEquals(
        new long[] {all, serverErrors, clientErrors, 0, 0, 0, 0, 0, 0},
        CountingContract.counts(counter));
  }

  private HttpClientRequest request(String path) throws Exception {
    return await(client.request(HttpMethod.GET, path));
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }
}
