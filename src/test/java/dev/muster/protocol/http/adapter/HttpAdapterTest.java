package dev.muster.protocol.http.adapter;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.startsWith;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.service.Action;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import io.smallrye.mutiny.Uni;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@QuarkusTest
class HttpAdapterTest {
  record Settings(boolean enabled, String namespace) implements AdapterConfig {}

  abstract static class PlainAdapter extends HttpAdapter {
    PlainAdapter(String name, boolean enabled, Support support) {
      super(name, "/" + name + "/", new Settings(enabled, name), support);
    }

    @Override
    protected HttpResult encode(RoutingContext context, MusterException error) {
      return text(error.status(), error.code().text());
    }
  }

  @Singleton
  static class Echo extends PlainAdapter {
    final CountDownLatch waiting = new CountDownLatch(1);
    final CountDownLatch cancelled = new CountDownLatch(1);

    Echo(Support support) {
      super("echo", true, support);
      routes
          .get(
              "keys/{*key}",
              Action.BROWSE,
              in -> in.constant(text(200, in.namespace() + " " + in.path("key"))))
          .post(
              "form",
              Action.BROWSE,
              in -> in.form(100).chain(() -> in.constant(text(200, in.parameters("a").toString()))))
          .get("bypass", Action.BROWSE, in -> Uni.createFrom().item(text(200, "data")))
          .get(
              "wait",
              Action.BROWSE,
              in ->
                  Uni.createFrom()
                      .<HttpResult>emitter(never -> waiting.countDown())
                      .onCancellation()
                      .invoke(cancelled::countDown));
    }
  }

  @Singleton
  static class Disabled extends PlainAdapter {
    Disabled(Support support) {
      super("disabled", false, support);
      routes.get("ping", Action.BROWSE, in -> in.constant(text(200, "pong")));
    }
  }

  @Inject Echo echo;

  static HttpResult text(int status, String text) {
    return HttpResult.of(status).withBody("text/plain;charset=utf-8", Buffer.buffer(text));
  }

  @Test
  void keepsEveryCharacterOfThePath() {
    given()
        .urlEncodingEnabled(false)
        .get("/ns/shop/echo/keys/a%2Fb;c+d%C3%A9/")
        .then()
        .body(equalTo("shop a/b;c+dé/"));
  }

  @Test
  void createsOnlyConfiguredNamespaceWithoutLosingBody() {
    given().delete("/api/v1/namespaces/echo");
    given().formParam("a", "x y").post("/echo/form?a=1&unknown").then().body(equalTo("[1, x y]"));
    given().get("/api/v1/namespaces/echo").then().statusCode(200);
    given().get("/ns/echo-other/echo/keys/").then().statusCode(200);
    given().get("/api/v1/namespaces/echo-other").then().statusCode(404);
  }

  @Test
  void rejectsInTheProtocolsFormat() {
    given().get("/echo/unknown").then().statusCode(404).body(equalTo("not-found"));
    given().get("/disabled/ping").then().statusCode(404).body(equalTo("not-found"));
    given().get("/echo/form").then().statusCode(405).header("Allow", "POST");
    given().get("/ns/-/echo/keys/a").then().statusCode(400);
    given().formParam("a", "x".repeat(100)).post("/echo/form").then().statusCode(413);
  }

  @Test
  void withholdsAResultThatNoServiceAuthorized() {
    given().get("/echo/bypass").then().statusCode(500);
  }

  @Test
  void withoutAuthenticationIgnoresForeignPasswordsButVerifiesTokens() {
    given().auth().preemptive().basic("user", "old").get("/echo/keys/a").then().statusCode(200);
    given()
        .auth()
        .preemptive()
        .basic("user", "muster_x_0")
        .get("/echo/keys/a")
        .then()
        .statusCode(401)
        .header("WWW-Authenticate", startsWith("Basic"));
  }

  @Test
  void cancelsTheWorkOfAClientThatDisconnects() throws Exception {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), RestAssured.port)) {
      socket
          .getOutputStream()
          .write(
              "GET /echo/wait HTTP/1.1\r\nHost: localhost\r\n\r\n"
                  .getBytes(StandardCharsets.UTF_8));
      assertTrue(echo.waiting.await(15, TimeUnit.SECONDS));
    }
    assertTrue(echo.cancelled.await(15, TimeUnit.SECONDS));
  }
}
