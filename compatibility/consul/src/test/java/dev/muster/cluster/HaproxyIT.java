package dev.muster.cluster;

import static dev.muster.cluster.Servers.HTTP;
import static dev.muster.cluster.Servers.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests HAProxy as a client of Consul DNS names, and as a replacement for the local agent. */
class HaproxyIT {
  /**
   * The migration guide's configuration, plus {@code balance first} so that the test knows which
   * node serves it.
   */
  private final URI proxy = URI.create("http://127.0.0.1:" + Ports.free());

  @Test
  void findsServersThroughSrvRecords() throws IOException {
    URI muster = Servers.muster();
    HttpServer backend =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    backend.createContext(
        "/",
        request -> {
          request.sendResponseHeaders(202, -1);
          request.close();
        });
    backend.start();
    HTTP.putJson(
            muster,
            "/v1/agent/service/register",
            Map.of(
                "Name",
                "balanced",
                "Port",
                backend.getAddress().getPort(),
                "Tags",
                List.of("primary")))
        .expect(200);
    try (Program haproxy =
        haproxy(
            """
            resolvers muster
              nameserver n1 127.0.0.1:%d
              accepted_payload_size 8192
            defaults
              mode http
              timeout connect 1s
              timeout client 10s
              timeout server 10s
            listen web
              bind %s
              server-template web 2 _balanced._primary.service.consul resolvers muster init-addr none
            """
                .formatted(Servers.dnsPorts().get(0), proxy.getAuthority()))) {
      Await.until(
          TIMEOUT,
          () -> "a response from the backend: " + haproxy.output(),
          () -> HTTP.get(proxy, "/").status() == 202);
    } finally {
      backend.stop(0);
      HTTP.put(muster, "/v1/agent/service/deregister/balanced", "").expect(200);
    }
  }

  @Test
  void aLockSurvivesTheRestartOfItsServerOnlyBehindTheProxy() throws IOException {
    List<MusterProcess> nodes = Servers.cluster().nodes();
    String servers =
        nodes.stream()
            .map(node -> "  server %s %s\n".formatted(node.name(), node.uri().getAuthority()))
            .collect(Collectors.joining());
    Path finish = Servers.newDirectory("restart").resolve("finish");
    String job =
        "echo holds; until [ -e '%s' ]; do sleep 0.1; done; echo finished".formatted(finish);
    try (Program haproxy =
        haproxy(
            """
            defaults
              mode http
              timeout connect 1s
              timeout client 10m
              timeout server 10m
            listen consul
              bind %s
              balance first
              option httpchk GET /q/health/ready
              option redispatch 1
              retry-on conn-failure empty-response
              http-request disable-l7-retry unless METH_GET
              default-server check inter 1s
            """
                    .formatted(proxy.getAuthority())
                + servers)) {
      Await.until(
          TIMEOUT,
          () -> "the proxy serves: " + haproxy.output(),
          () -> HTTP.get(proxy, "/v1/status/leader").status() == 200);
      try (Program proxied = ConsulCli.start(proxy, "lock", "-monitor-retry=30", "proxied", job);
          Program direct = ConsulCli.start(nodes.get(0).uri(), "lock", "-verbose", "direct", job)) {
        proxied.awaitOutput("holds");
        direct.awaitOutput("holds");
        String held = HTTP.get(proxy, "/v1/kv/proxied/.lock").expect(200).text();

        nodes.get(0).stop();
        direct.awaitOutput("Lock lost");
        Servers.cluster();

        Await.until(
            TIMEOUT,
            () -> "the same holder",
            () -> HTTP.get(proxy, "/v1/kv/proxied/.lock").text().equals(held));
        Files.createFile(finish);
        assertEquals("holds\nfinished", proxied.finish());
      }
    }
  }

  private static Program haproxy(String config) throws IOException {
    Path file = Files.writeString(Servers.newDirectory("haproxy").resolve("haproxy.cfg"), config);
    return Program.start(Map.of(), List.of("haproxy", "-db", "-f", file.toString()));
  }
}
