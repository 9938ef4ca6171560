package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.kubernetes.Dockerfile;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the {@code docker run} command of {@code docs/tutorial/installation.md} in a simulated
 * container.
 */
@Tag("extended")
class DockerRunIT {
  private static final Path LOGS = Path.of("target", "cluster-logs", "DockerRunIT");
  private static final Pattern TOKEN = Pattern.compile("muster_admin_\\p{XDigit}{40}");

  @TempDir Path folder;

  @Test
  void printedTokenSignsInToTheDashboard() throws Exception {
    PodNetwork.assumePossible();
    String run =
        first(
            Pattern.compile("docker run [^`]*"),
            Files.readString(Path.of("docs/tutorial/installation.md")));
    assertTrue(run.contains("-p 127.0.0.1:8080:8080 "), "plain HTTP must stay on the host: " + run);
    Map<String, String> variables =
        Pattern.compile("-e (\\w+)=(\\S+)")
            .matcher(run)
            .results()
            .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2)));
    Dockerfile.Stage image = Dockerfile.of("Dockerfile.jvm").image();
    assertEquals(image.environment(), Dockerfile.of("Dockerfile.native").image().environment());

    try (PodNetwork network = new PodNetwork(folder);
        MusterProcess server = new MusterProcess("container", folder.resolve("data"), LOGS)) {
      String address = network.nextAddress();
      URI uri = URI.create("http://" + address + ":8080");
      Container container =
          new Container(image, network, Files.createDirectory(folder.resolve("tls")));
      server.setUri(uri);
      server.command(container.command(address, server.data(), variables)).start().awaitReady();
      Await.until(
          MusterProcess.READY_WITHIN, server::output, () -> TOKEN.matcher(server.output()).find());

      MusterClient browser = new MusterClient(MusterProcess.READY_WITHIN);
      assertTrue(browser.get(uri, "/").expect(200).text().contains("<title>Muster"));
      browser.get(uri, "/api/v1/namespaces").expect(401);
      String signIn = "{\"token\": \"" + first(TOKEN, server.output()) + "\"}";
      String cookie =
          browser
              .send(
                  uri,
                  "POST",
                  "/api/v1/access/session",
                  signIn,
                  "Content-Type",
                  "application/json",
                  "Origin",
                  uri.toString())
              .expect(200)
              .headers()
              .firstValue("Set-Cookie")
              .orElseThrow();
      browser.get(uri, "/api/v1/access/tokens", "Cookie", cookie.split(";", 2)[0]).expect(200);
    }
  }

  private static String first(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group).findFirst().orElseThrow();
  }
}
