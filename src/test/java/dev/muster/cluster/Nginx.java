package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.health.probe.Certificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A real nginx that runs {@code docs/operations/nginx.conf}, with gzip on and default buffer sizes.
 */
final class Nginx implements AutoCloseable {
  /** The address that nginx connects from, which differs from the test client's. */
  static final String ADDRESS = "127.0.0.2";

  private final int port = Ports.free();
  private final Process process;

  Nginx(Path directory, Certificates tls, List<MusterProcess> nodes) throws Exception {
    String servers =
        nodes.stream()
            .map(node -> "server " + node.uri().getAuthority() + ";")
            .collect(Collectors.joining());
    String site =
        Files.readString(Path.of("docs/operations/nginx.conf"))
            .replaceFirst("(\\s*server [^;{]+;)+", servers)
            .replace("listen 443", "listen 127.0.0.1:" + port);
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("muster.crt"), tls.certificate());
    Files.writeString(directory.resolve("muster.key"), tls.key());
    Files.writeString(directory.resolve("site.conf"), "proxy_bind " + ADDRESS + ";\n" + site);
    Files.copy(Path.of("src/test/resources/nginx.conf"), directory.resolve("nginx.conf"));
    String program = Files.exists(Path.of("/usr/sbin/nginx")) ? "/usr/sbin/nginx" : "nginx";
    Path log = directory.resolve("output.log");
    process =
        new ProcessBuilder(program, "-p", directory.toString(), "-c", "nginx.conf", "-e", "stderr")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Guardian.guard(process);
    Await.until(
        Duration.ofSeconds(30),
        () -> "nginx listens",
        () -> {
          assertTrue(process.isAlive(), Files.readString(log));
          return Files.exists(directory.resolve("nginx.pid"));
        });
  }

  String origin() {
    return "https://127.0.0.1:" + port;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
