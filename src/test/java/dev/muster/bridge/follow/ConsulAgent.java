package dev.muster.bridge.follow;

import dev.muster.cluster.Await;
import dev.muster.cluster.Guardian;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;

/** A real Consul agent on the loopback interface, which denies requests without a token. */
public final class ConsulAgent implements AutoCloseable {
  public static final String TOKEN = "root-hunter2";

  private final URI uri = URI.create("http://127.0.0.1:" + Ports.free());
  private final MusterClient http = new MusterClient(Duration.ofSeconds(30));
  private final Process process;

  public ConsulAgent(Path directory) throws IOException {
    process =
        new ProcessBuilder(
                "consul",
                "agent",
                "-dev",
                "-log-level=warn",
                "-bind=127.0.0.1",
                "-node=old",
                "-hcl="
                    + """
                    disable_update_check = true
                    connect { enabled = false }
                    acl { enabled = true, default_policy = "deny", tokens { master = "%1$s", agent = "%1$s" } }
                    ports { http = %2$d, server = %3$d, serf_lan = %4$d, serf_wan = -1, dns = -1, grpc = -1 }
                    """
                        .formatted(TOKEN, uri.getPort(), Ports.free(), Ports.free()))
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("consul.log").toFile())
            .start();
    Guardian.guard(process);
    Await.until(
        Duration.ofSeconds(60),
        () -> "Consul has enabled its ACLs",
        () -> send("GET", "/v1/acl/token/self", null).status() == 200);
  }

  public String url() {
    return uri.toString();
  }

  /** Sends a request that must succeed. */
  public MusterClient.Response call(String method, String path, String body) {
    try {
      return send(method, path, body).expect(200);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private MusterClient.Response send(String method, String path, String body) throws IOException {
    return http.send(uri, method, path, body, "X-Consul-Token", TOKEN);
  }

  public void put(String keyAndQuery, String value) {
    call("PUT", "/v1/kv/" + keyAndQuery, value);
  }

  public void delete(String keyAndQuery) {
    call("DELETE", "/v1/kv/" + keyAndQuery, null);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
