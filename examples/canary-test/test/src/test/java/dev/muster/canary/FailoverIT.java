package dev.muster.canary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.canary.Application.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Follows docs/guides/regions.md with real applications: one with the starter, one with the Quarkus
 * extension, and an unmodified Spring Cloud Config and Eureka client that asks for a label. All
 * have a token and the address of one HAProxy. The logs are in {@code target}.
 */
class FailoverIT {
  private final Servers servers = new Servers();
  private final Path repository = servers.directory.resolve("shop");
  private final int proxyPort = Servers.freePort();
  private final Region east = new Region(servers, "east");
  private final Region west = new Region(servers, "west");
  private final List<Process> proxies = new ArrayList<>();
  private final List<Instance> survivors = new ArrayList<>();
  private String token = "";

  private record Instance(Kind kind, int port, Process process) {}

  FailoverIT() throws IOException {}

  @AfterEach
  void stop() {
    servers.close();
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void applicationsLiveThroughAFailoverAndTheWayBack() throws IOException {
    setUp();
    routeTo(east);
    survivors.addAll(startInstances());
    check(survivors, east, "first");

    // An operator corrects a file by hand, which no promotion may undo.
    east.send("PUT", "namespaces/shop/configs/limits.json", "2");
    Servers.until("west has the correction", () -> west.item("limits.json").equals("2"));
    assertTrue(west.cli(0, "bridge cut-over east --dry-run").contains("Ready to fail over"));

    east.kill();
    routeTo(west);
    checkWithNewInstances(west, "first");

    west.cli(3, "bridge cut-over east --all");
    west.cli(0, "bridge cut-over east --all --anyway");
    commit("second");
    checkWithNewInstances(west, "second");

    east.start();
    east.awaitReady();
    Servers.until("east is told", () -> west.oldPrimary("east").equals("superseded"));
    assertEquals(409, east.trySend("PUT", "namespaces/shop/configs/limits.json", "3").status());
    east.follow(west);
    Servers.until("east reads west", () -> !east.configState("west").equals("syncing"));
    east.cli(0, "bridge sync west --force");
    assertTrue(east.cli(0, "bridge cut-over west --dry-run").contains("Ready to fail over"));
    east.cli(0, "bridge cut-over west");
    Servers.until("west is told", () -> east.oldPrimary("west").equals("superseded"));
    routeTo(east);
    west.follow(east);
    west.cli(0, "bridge sync east");
    east.cli(0, "bridge delete west --anyway");
    commit("third");
    checkWithNewInstances(east, "third");

    Servers.until("west follows again", () -> west.item("till.properties").contains("third"));
    assertTrue(west.cli(0, "bridge cut-over east --dry-run").contains("Ready to fail over"));
    east.send("DELETE", "access/tokens/till", "");
    Servers.until(
        "the revocation reaches west",
        () -> Servers.send("GET", west.url + "/api/v1/access/me", "", token).status() == 401);
  }

  private void setUp() throws IOException {
    east.start();
    west.start();
    servers.startGit();
    Files.createDirectory(repository);
    git("init", "-q", "-b", "main");
    Files.writeString(repository.resolve("limits.json"), "1");
    commit("first");
    for (Region region : List.of(east, west)) {
      region.awaitReady();
      region.send("PUT", "namespaces/shop", "{}");
    }
    east.send(
        "PUT",
        "namespaces/shop/source",
        "{'url':'git://127.0.0.1:%d/shop','intervalSeconds':1,'labels':['release']}"
            .formatted(servers.gitPort));
    token = east.createToken("till", "{'verbs':['read','register'],'on':'/namespaces/shop'}");
    west.follow(east);
    String label = west.url + "/ns/shop/spring/till/default/release";
    Servers.until(
        "west has the label", () -> Servers.send("GET", label, "", token).status() == 200);
  }

  /** Commits a version to the main branch and to the label {@code release}. */
  private void commit(String version) throws IOException {
    Files.writeString(
        repository.resolve("till.properties"),
        """
        till.version=%s
        till.lanes=1
        till.password=secret
        till.zone=UTC
        till.fails=false
        """
            .formatted(version));
    git("add", ".");
    git("-c", "user.name=Ann", "-c", "user.email=ann@example.com", "commit", "-qm", version);
    git("branch", "-f", "release");
  }

  private void git(String... arguments) {
    List<String> command = new ArrayList<>(List.of("git", "-C", repository.toString()));
    command.addAll(List.of(arguments));
    assertEquals(0, servers.launch("git", command).onExit().join().exitValue());
  }

  private void routeTo(Region region) throws IOException {
    proxies.forEach(proxy -> proxy.destroyForcibly().onExit().join());
    Path config =
        Files.writeString(
            servers.directory.resolve("haproxy.cfg"),
            """
            global
              maxconn 256
            listen muster
              bind 127.0.0.1:%d
              timeout connect 5s
              timeout client 5m
              timeout server 5m
              server primary 127.0.0.1:%d
            """
                .formatted(proxyPort, region.port));
    proxies.add(servers.launch("haproxy", List.of("haproxy", "-db", "-f", config.toString())));
    Servers.until("the proxy", () -> Servers.get(proxy() + "/q/health/ready").status() == 200);
  }

  private String proxy() {
    return "http://127.0.0.1:" + proxyPort;
  }

  private void checkWithNewInstances(Region region, String version) {
    for (String label : List.of("main", "release")) {
      String url = proxy() + "/ns/shop/spring/till/default/" + label;
      Servers.until(label, () -> Servers.send("GET", url, "", token).body().contains(version));
    }
    List<Instance> added = startInstances();
    check(Stream.concat(survivors.stream(), added.stream()).toList(), region, version);
    added.forEach(instance -> instance.process.destroyForcibly().onExit().join());
    assertEquals("2", region.item("limits.json"));
  }

  /** Waits until the instances serve a version, and are registered in a region itself. */
  private void check(List<Instance> instances, Region region, String version) {
    for (Instance instance : instances) {
      String url = "http://127.0.0.1:" + instance.port;
      Servers.until(
          instance + " serves " + version + " and is registered in " + region.name,
          () -> {
            assertTrue(instance.process.isAlive(), instance::toString);
            boolean isRefreshed =
                instance.kind != Kind.CONFIG_CLIENT
                    || Servers.send("POST", url + "/actuator/refresh", "").status() == 200;
            return isRefreshed
                && Servers.get(url + "/work").equals(new Servers.Response(200, version))
                && registeredPorts(region).contains(instance.port);
          });
    }
  }

  private static Set<Integer> registeredPorts(Region region) {
    JsonNode listing =
        region.trySend("GET", "namespaces/shop/services/till/instances?health=passing", "").json();
    return listing
        .path("instances")
        .valueStream()
        .filter(instance -> !instance.path("remote").asBoolean())
        .map(instance -> instance.path("port").asInt())
        .collect(Collectors.toSet());
  }

  private List<Instance> startInstances() {
    return Stream.of(Kind.values()).map(this::start).toList();
  }

  /** Starts an instance without a cache, so that it fails unless it gets its configuration. */
  private Instance start(Kind kind) {
    int port = Servers.freePort();
    List<String> properties = Application.properties(servers, kind, proxy(), "shop", port);
    if (kind == Kind.CONFIG_CLIENT) {
      String eureka = proxy().replace("//", "//till:" + token + "@") + "/ns/shop/eureka/";
      properties.addAll(
          List.of(
              "spring.cloud.config.password=" + token,
              "spring.cloud.config.label=release",
              "eureka.client.service-url.defaultZone=" + eureka));
    } else {
      properties.add("muster.token=" + token);
    }
    return new Instance(
        kind, port, servers.java(kind.module() + "-" + port, kind.jar(), properties));
  }
}
