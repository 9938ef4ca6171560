package dev.muster.reports;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.muster.client.MusterNode;
import dev.muster.client.Operator;
import dev.muster.spring.config.LiveConfiguration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Changes the keys of an application, and compares its reports with what it does. */
abstract class Fixture {
  static final String ITEM = "app.properties";

  private static final MusterNode NODE = startNode();
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /**
   * A change of one key. It has no expected status, because that follows from the behavior.
   *
   * @param before null if only the change has the key
   * @param isInUse observes whether the application behaves as the new value says
   */
  record Edit(String key, Object before, Object after, Callable<Boolean> isInUse) {}

  final Operator operator =
      new Operator(NODE.uri(), getClass().getSimpleName().toLowerCase(Locale.ROOT))
          .createNamespace();
  final Map<String, Object> values = new LinkedHashMap<>();
  ConfigurableApplicationContext context;

  @TempDir private Path caches;
  private HttpServer backend;
  private int starts;

  abstract SpringApplicationBuilder application();

  private static MusterNode startNode() {
    try {
      return new MusterNode(Files.createTempDirectory(Path.of("target").toAbsolutePath(), "node-"))
          .start();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /** Starts a server that responds with the path of each request. */
  @BeforeEach
  void startBackend() throws IOException {
    backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    backend.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(exchange.getRequestURI().getPath().getBytes(UTF_8));
          }
        });
    backend.start();
  }

  @AfterEach
  void stop() {
    backend.stop(0);
    if (context != null) {
      context.close();
    }
  }

  String backendUrl() {
    return "http://127.0.0.1:" + backend.getAddress().getPort();
  }

  /**
   * Makes the edits one after the other, and withdraws them: first from a process that has started
   * without them, and then from one that has started with them.
   */
  void assertReportsMatchBehavior(List<Edit> edits) throws Exception {
    edits.forEach(edit -> values.put(edit.key, edit.before));
    operator.put(ITEM, text(values));
    restart();
    assertThat(assertReported(edits, false)).as("in use before the change").isEmpty();

    Map<String, Object> changed = new LinkedHashMap<>(values);
    for (int i = 0; i < edits.size(); i++) {
      changed.put(edits.get(i).key, edits.get(i).after);
      operator.put(ITEM, text(changed));
      assertReported(edits.subList(0, i + 1), true);
    }
    operator.put(ITEM, text(values));
    assertThat(assertReported(edits, false)).as("in use after the rollback").isEmpty();

    operator.canary(ITEM, text(changed));
    restart();
    assertThat(assertReported(edits, true)).as("not in use after a restart").isEmpty();
    operator.abort(ITEM);
    assertReported(edits, false);
    publish("unrelated", 1);
    assertReported(edits, false);
  }

  /** Checks that the report names exactly the keys with outdated behavior, and returns them. */
  private List<String> assertReported(List<Edit> edits, boolean isIntended) throws Exception {
    Map<?, ?> report = report();
    List<String> outdated = new ArrayList<>();
    for (Edit edit : edits) {
      if (edit.isInUse.call() != isIntended) {
        outdated.add(edit.key);
      }
    }
    assertThat(report.get("result"))
        .as("%s, with outdated %s", report, outdated)
        .isEqualTo(outdated.isEmpty() ? "applied" : "needs-restart");
    // A report cuts a long list, and the health indicator has all of it.
    assertThat(restartKeys()).containsExactlyInAnyOrderElementsOf(outdated);
    return outdated;
  }

  List<Object> restartKeys() {
    return List.copyOf(
        (Collection<?>) context.getBean(LiveConfiguration.class).details().get("needsRestart"));
  }

  /** Replaces the process as a supervisor does: under a new name, and without a cache. */
  void restart() {
    if (context != null) {
      context.close();
    }
    starts++;
    context =
        application()
            .run(
                "--muster.url=" + NODE.uri(),
                "--muster.namespace=" + operator.namespace(),
                "--muster.instance-id=" + starts,
                "--muster.cache-directory=" + caches.resolve("start-" + starts));
  }

  /** Sets a key, or removes it with null, and returns the report. */
  Map<?, ?> publish(String key, Object value) throws InterruptedException {
    values.put(key, value);
    operator.put(ITEM, text(values));
    return report();
  }

  Map<?, ?> report() throws InterruptedException {
    return operator.awaitReportOf("app@" + starts, ITEM);
  }

  private static String text(Map<String, Object> values) {
    return values.entrySet().stream()
        .filter(entry -> entry.getValue() != null)
        .map(Object::toString)
        .collect(Collectors.joining("\n"));
  }

  HttpResponse<String> get(String path, String... headers) throws Exception {
    String port = context.getEnvironment().getProperty("local.server.port");
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(Duration.ofSeconds(60));
    return HTTP.send(
        (headers.length == 0 ? request : request.headers(headers)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /** Returns the edit of a key that names the only origin that may call a path. */
  Edit origin(String key, String path) {
    return new Edit(
        key,
        "https://old.test",
        "https://new.test",
        () -> get(path, "Origin", "https://new.test").statusCode() == 200);
  }
}
