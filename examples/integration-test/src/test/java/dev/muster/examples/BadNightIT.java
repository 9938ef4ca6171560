package dev.muster.examples;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.muster.client.MusterNode;
import dev.muster.client.Planted;
import io.restassured.path.json.JsonPath;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes every kind of process through the loss of its cluster, with TLS and tokens: {@code cart}
 * has the Quarkus extension, {@code storefront} the starter and {@code till} the Java client, while
 * {@code legacy} is under {@code muster run}, and {@code edge} is {@code muster sync}.
 */
@EnabledOnOs(OS.LINUX)
class BadNightIT {
  private static final String JSON = "application/json";
  private static final String PRICE = "350";
  private static final List<String> NAMES = List.of("cart", "storefront", "till", "legacy", "edge");
  private static final List<String> SERVICES = NAMES.subList(0, 4);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final ScheduledExecutorService customers = Executors.newSingleThreadScheduledExecutor();
  private final Set<String> complaints = ConcurrentHashMap.newKeySet();
  private final List<Program> programs = new ArrayList<>();
  private final int catalogPort = MusterNode.freePort();
  private HttpServer catalog;
  private SecuredShop shop;

  @BeforeEach
  void prepare() throws Exception {
    catalog = Till.serve(catalogPort, () -> PRICE);
    shop = new SecuredShop(directory, "none");
    shop.put("configs/application.yml?secret=true", "catalog.api-key: " + Planted.PASSWORD);
    shop.send(
        "PUT",
        "namespaces/shop/services/catalog/instances/1",
        JSON,
        "{\"address\":\"127.0.0.1\",\"port\":%d,\"ephemeral\":false}".formatted(catalogPort));
    addPrograms();
    for (Program program : programs) {
      publish(program.name, "EUR");
      grant(program.name, true);
      createToken(program, "token");
      createToken(program, "next-token");
    }
    shop.saveBackup(directory.resolve("backup"));
  }

  @AfterEach
  void stop() throws InterruptedException {
    customers.shutdownNow();
    programs.forEach(Program::kill);
    catalog.stop(0);
    shop.node.close();
  }

  @Test
  void everyProcessServesThroughoutAndRecoversByItself() throws Exception {
    startPrograms();
    awaitCurrent(NAMES);

    // Muster stops. The processes restart, and their tokens rotate in between.
    shop.node.kill();
    for (Program program : programs) {
      program.kill();
      Path token = program.home.resolve("token");
      Files.move(program.home.resolve("next-token"), token, StandardCopyOption.REPLACE_EXISTING);
      program.skipLog();
    }
    startPrograms();
    var visits = customers.scheduleWithFixedDelay(this::visit, 0, 200, TimeUnit.MILLISECONDS);
    awaitLog(NAMES, "no response from|cannot connect");
    awaitLog(SERVICES, "not registered yet");

    // Muster returns empty, and knows no token.
    discardData("lost");
    shop.node.start();
    awaitLog(NAMES, "token is not valid");
    awaitLog(SERVICES, "regist.*invalid-token");

    // The backup is restored.
    shop.node.kill();
    discardData("empty");
    assertEquals(0, shop.node.run("restore", "cluster", "backup", "--data-dir", "data").waitFor());
    shop.node.start();
    awaitCurrent(NAMES);

    // The grants are removed. The deregistrations stand in for the end of the leases.
    for (Program program : programs) {
      program.skipLog();
      grant(program.name, false);
    }
    awaitLog(NAMES, "permission denied");
    awaitLog(SERVICES, "regist.*not-allowed");
    for (String service : SERVICES) {
      eventually(() -> assertEquals("denied", application(service).getString("status"), service));
      String instances = "services/" + service + "/instances";
      for (String id : shop.get(instances).getList("instances.id", String.class)) {
        shop.delete(instances + "/" + id);
      }
    }

    // They return, the cart's first: until it has registered, its callers would rightly drop it.
    grant("cart", true);
    awaitCurrent(List.of("cart"));
    for (String name : NAMES) {
      grant(name, true);
    }
    awaitCurrent(NAMES);
    visits.cancel(false);
    customers.submit(this::visit).get();
    assertEquals(Set.of(), complaints);

    // Every watch works again. A program under "muster run" would need a restart for new values.
    for (Program program : programs) {
      if (!program.name.equals("legacy")) {
        publish(program.name, "CHF");
        eventually(() -> assertEquals(expected(program, "CHF"), program.output.call()));
      }
    }
    awaitCurrent(NAMES);
    assertCachesAreAtHomeAndEncrypted();
  }

  private void assertCachesAreAtHomeAndEncrypted() throws IOException {
    for (String name : List.of("cart", "storefront", "legacy")) {
      assertTrue(Files.isDirectory(directory.resolve(name + "/.cache/muster")), name);
    }
    for (Program program : programs) {
      program.kill();
      try (Stream<Path> files = Files.walk(program.home)) {
        for (Path folder : files.filter(Files::isDirectory).toList()) {
          assertEquals(List.of(), Planted.in(folder));
        }
      }
    }
  }

  private void addPrograms() throws IOException {
    int cart = MusterNode.freePort();
    add(
        "cart",
        framework("cart/target/quarkus-app/quarkus-run.jar", "quarkus.http", "host", cart),
        () -> {
          var json = JsonPath.from(fetch("PUT", cart, "/cart/tea?quantity=1"));
          return json.getString("currency") + " " + json.getString("lines.tea.priceCents");
        });

    int storefront = MusterNode.freePort();
    add(
        "storefront",
        framework("storefront/target/storefront.jar", "server", "address", storefront),
        () -> {
          var json = JsonPath.from(fetch("GET", storefront, "/"));
          return json.getString("currency") + " " + json.getString("cart.lines.tea.priceCents");
        });

    int till = MusterNode.freePort();
    add(
        "till",
        List.of(
            "-cp",
            System.getProperty("java.class.path"),
            Till.class.getName(),
            Integer.toString(till),
            shop.node.uri().toString(),
            shop.ca.toString(),
            "token"),
        () -> fetch("GET", till, "/"));

    int legacy = MusterNode.freePort();
    String server =
        "printf $SHOP_CURRENCY >values; exec %s -o none -b 127.0.0.1 -p %d"
            .formatted(Program.tool("jwebserver"), legacy);

    add(
        "legacy",
        command(
            "run --app legacy --files files --service catalog --address 127.0.0.1 --port " + legacy,
            "sh",
            "-c",
            server),
        () -> {
          var peers = JsonPath.from(fetch("GET", legacy, "/files/services/catalog.json"));
          return fetch("GET", legacy, "/values") + " " + peers.getList("port");
        });

    add(
        "edge",
        command("sync . --app edge --template ../peers.qute", "true"),
        () -> Files.readString(directory.resolve("edge/peers")).strip());
    Files.writeString(
        directory.resolve("peers.qute"),
        "{config('shop.currency')} [{#for it in service('catalog')}{it.port}{/for}]\n");
  }

  /** Returns what a program serves: a value, and what it has from its peer. */
  private String expected(Program program, String currency) {
    return switch (program.name) {
      case "cart", "storefront" -> currency + " " + PRICE;
      default -> currency + " " + List.of(catalogPort);
    };
  }

  private void add(String name, List<String> arguments, Callable<String> output)
      throws IOException {
    programs.add(new Program(name, directory.resolve(name), arguments, output));
  }

  private List<String> framework(String jar, String prefix, String hostSetting, int port) {
    return List.of(
        "-D" + prefix + "." + hostSetting + "=127.0.0.1",
        "-D" + prefix + ".port=" + port,
        "-Dmuster.url=" + shop.node.uri(),
        "-Dmuster.tls.ca=" + shop.ca,
        "-Dmuster.token-file=token",
        "-Dmuster.registration.address=127.0.0.1",
        "-Dmuster.start-timeout-millis=90000", // Five JVMs start at once.
        "-Dmuster.start-timeout=90s",
        "-jar",
        Shop.ROOT.resolve("examples").resolve(jar).toAbsolutePath().toString());
  }

  private List<String> command(String options, String... program) {
    List<String> arguments = new ArrayList<>(List.of("-jar", MusterNode.jar().toString()));
    arguments.addAll(List.of(options.split(" ")));
    arguments.addAll(List.of("--url", shop.node.uri().toString(), "--ca-file", shop.ca.toString()));
    arguments.addAll(List.of("--namespace", "shop", "--token-file", "token", "--"));
    arguments.addAll(List.of(program));
    return arguments;
  }

  private void publish(String application, String currency) throws Exception {
    shop.put(
        "configs/" + application + ".yml",
        """
        shop.currency: %s
        storefront.greeting: Good night
        cart: {max-quantity: 1, shipping-cents: 0}
        """
            .formatted(currency));
  }

  private void grant(String application, boolean isGranted) throws Exception {
    shop.send(
        "PUT",
        "access/roles/" + application,
        JSON,
        """
        {"grants": [{"verbs": ["read", "reveal", "register"], "on": "/namespaces/%s"}]}\
        """
            .formatted(isGranted ? "shop" : "other"));
  }

  private void createToken(Program program, String file) throws Exception {
    String request = "{\"name\":\"%s-%s\",\"roles\":[\"%1$s\"]}".formatted(program.name, file);
    String token = shop.send("POST", "access/tokens", JSON, request).getString("token");
    Files.writeString(program.home.resolve(file), token);
  }

  private void discardData(String newName) throws IOException {
    Files.move(directory.resolve("data"), directory.resolve(newName));
  }

  /** Starts the programs, and waits until they serve. */
  private void startPrograms() throws IOException {
    for (Program program : programs) {
      program.start();
    }
    for (Program program : programs) {
      eventually(() -> assertEquals(expected(program, "EUR"), program.output.call(), program.name));
    }
  }

  private void visit() {
    for (Program program : programs) {
      try {
        assertEquals(expected(program, "EUR"), program.output.call());
      } catch (Exception | AssertionError e) {
        complaints.add(program.name + ": " + e);
      }
    }
  }

  private String fetch(String method, int port, String path) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(Duration.ofSeconds(30))
            .method(method, HttpRequest.BodyPublishers.noBody());
    var response = http.send(request.build(), BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
    return response.body();
  }

  private JsonPath application(String name) throws Exception {
    return shop.get("applications/" + name);
  }

  /** Waits until each application has one process, which is current and, if it can be, healthy. */
  private void awaitCurrent(List<String> names) {
    for (String name : names) {
      eventually(() -> {
        List<Map<String, ?>> processes = application(name).getList("processes");
        assertEquals(
            List.of("current " + (SERVICES.contains(name) ? "passing" : null)),
            processes.stream().map(each -> each.get("status") + " " + each.get("health")).toList(),
            name);
      });
    }
  }

  private void awaitLog(List<String> names, String regex) {
    Pattern pattern = Pattern.compile(regex, Pattern.CASE_INSENSITIVE);
    for (Program program : programs) {
      if (names.contains(program.name)) {
        eventually(
            () -> assertTrue(pattern.matcher(program.log()).find(), program.name + ": " + regex));
      }
    }
  }

  private void eventually(ThrowingRunnable assertion) {
    await("logs in " + directory)
        .pollInterval(Duration.ofMillis(500))
        .atMost(Duration.ofMinutes(3))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(assertion);
  }
}
