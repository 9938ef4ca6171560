package dev.muster.shop;

import dev.muster.client.MusterNode;
import dev.muster.client.Operator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Gives each test a namespace on one real server, and closes the applications that it starts. */
public abstract class Fixture {
  private static final AtomicInteger NAMESPACES = new AtomicInteger();
  protected static final MusterNode NODE = startNode();

  protected final Operator operator =
      new Operator(NODE.uri(), "test-" + NAMESPACES.incrementAndGet()).createNamespace();
  private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();
  @TempDir protected Path directory;

  private static MusterNode startNode() {
    try {
      return new MusterNode(Files.createTempDirectory(Path.of("target").toAbsolutePath(), "node-"))
          .start();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @AfterEach
  protected void closeApplications() {
    contexts.forEach(ConfigurableApplicationContext::close);
  }

  /** Returns command line arguments. The settings are of the form key=value. */
  String[] arguments(String... settings) {
    Map<String, String> all = new LinkedHashMap<>();
    all.put("muster.url", NODE.uri().toString());
    all.put("muster.namespace", operator.namespace());
    all.put("muster.start-timeout", "60s"); // Other JVMs start at the same time.
    all.put("muster.cache-directory", directory.resolve("cache").toString());
    for (String setting : settings) {
      all.put(
          setting.substring(0, setting.indexOf('=')), setting.substring(setting.indexOf('=') + 1));
    }
    return all.entrySet().stream().map(setting -> "--" + setting).toArray(String[]::new);
  }

  /** Starts the shop in this JVM, without a web server. */
  ConfigurableApplicationContext start(String... settings) {
    return start(WebApplicationType.NONE, settings);
  }

  ConfigurableApplicationContext start(WebApplicationType type, String... settings) {
    return start(new SpringApplicationBuilder(Shop.class).web(type), settings);
  }

  protected ConfigurableApplicationContext start(
      SpringApplicationBuilder application, String... settings) {
    ConfigurableApplicationContext context = application.run(arguments(settings));
    contexts.add(context);
    return context;
  }

  /** Publishes shop.yml, and waits until the application reports this result for it. */
  protected void publish(String yaml, String result) throws InterruptedException {
    operator.put("shop.yml", yaml).awaitReport("shop.yml", result);
  }

  /** Returns a field of each registered instance of the shop. */
  List<Object> instances(String field) {
    return ((List<?>) operator.get("/services/shop/instances").get("instances"))
        .stream().<Object>map(instance -> ((Map<?, ?>) instance).get(field)).toList();
  }

  protected static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .pollInterval(Duration.ofMillis(20))
        .untilAsserted(assertion);
  }
}
