package dev.muster.client;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Many real clients with default settings, for the server's {@code RestartBench}. */
public final class FleetProcesses {
  private final Map<String, Set<String>> clientsByVersion = new HashMap<>();
  private final int size;

  private FleetProcesses(int size) {
    this.size = size;
  }

  /**
   * Takes the number of clients, the servers' URLs, the applications' tokens and a CA file. Prints
   * each version once all clients have it, and runs until its input ends.
   */
  public static void main(String[] arguments) throws IOException {
    var fleet = new FleetProcesses(Integer.parseInt(arguments[0]));
    String[] tokens = arguments[2].split(",", -1);
    for (int i = 0; i < fleet.size; i++) {
      String name = "process-" + i;
      String application = "app-" + i % tokens.length;
      MusterBuilder builder = Muster.builder().token(tokens[i % tokens.length]).clientName(name);
      Stream.of(arguments[1].split(",", -1)).map(URI::create).forEach(builder::server);
      Muster client = builder.caCertificates(Path.of(arguments[3])).build();
      client.register(application, Instance.of(name, "127.1.0.1", 8_000 + i));
      client.watch("app-" + (i + 1) % tokens.length);
      client
          .watchEffective(EffectiveQuery.ofApp(application), config -> fleet.record(name, config))
          .ready()
          .join();
    }
    System.in.readAllBytes();
  }

  private synchronized void record(String client, EffectiveConfig config) {
    String version = config.properties().get("build").value();
    Set<String> clients = clientsByVersion.computeIfAbsent(version, first -> new HashSet<>());
    if (clients.add(client) && clients.size() == size) {
      System.out.println(version);
    }
  }
}
