package dev.muster.boot.training;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.muster.boot.CommandMain;
import dev.muster.cli.Cli;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs common commands against a stand-in server on loopback, so that the JVM can record their
 * classes for the command line's startup cache. It writes its files to the working directory.
 */
public final class CommandTraining {
  /** Only the classes that these commands load matter, so all but the first may fail. */
  private static final List<String> COMMANDS =
      List.of(
          "config get a.yaml",
          "config get a.yaml --json",
          "config get missing.yaml",
          "config list",
          "config put a.yaml token",
          "services",
          "lock a true",
          "run --app=a --cache-dir=run true",
          "sync files --app=a --once");

  private static final String RESPONSE =
      """
      {"name": "a.yaml", "revision": 1, "code": "unknown-item", "detail": "", "next": null,
       "items": [{"name": "a.yaml", "size": 1.5, "secret": false}], "services": [], "rollouts": [],
       "id": "1", "secret": "1", "token": 1,
       "layers": [{"item": "a.yaml", "revision": 1}], "ignored": [],
       "properties": [{"key": "a", "value": "1", "kind": "string", "item": "a.yaml"}]}
      """;

  private CommandTraining() {}

  /** Exits with the code of the first command. */
  public static void main(String... arguments) throws Exception {
    CommandMain.completeClassPath();
    Files.writeString(Path.of("token"), "training");
    var server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getByName("localhost"), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(TemporaryCertificate.serve(Path.of("."))));
    server.createContext("/", CommandTraining::respond);
    server.start();
    String options =
        " --token-file token --ca-file %s --url https://localhost:%s"
            .formatted(TemporaryCertificate.CERTIFICATE_FILE, server.getAddress().getPort());
    try {
      List<Integer> codes =
          COMMANDS.stream()
              .map(command -> Cli.run(() -> {}, (command + options).split(" ", -1)))
              .toList();
      System.exit(codes.get(0));
    } finally {
      server.stop(0);
    }
  }

  private static void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      boolean isMissing = exchange.getRequestURI().getPath().contains("missing");
      byte[] body = RESPONSE.getBytes(StandardCharsets.UTF_8);
      var headers = exchange.getResponseHeaders();
      headers.add("Content-Type", isMissing ? "application/problem+json" : "application/json");
      headers.add("ETag", "\"1\"");
      headers.add("Muster-Revision", "1");
      exchange.sendResponseHeaders(isMissing ? 404 : 200, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
