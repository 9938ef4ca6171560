package dev.muster.client;

import java.io.IOException;
import java.net.URI;

/** One real process, with whose requests the server's {@code FleetBench} compares its own. */
public final class FleetProcess {
  private FleetProcess() {}

  /** Takes the server's URL and a token, and runs until its input ends. */
  public static void main(String[] arguments) throws IOException {
    try (Muster client =
        Muster.builder()
            .server(URI.create(arguments[0]))
            .token(arguments[1])
            .clientName("process-0")
            .build()) {
      client.register("app-0", Instance.of("process-0", "127.1.0.1", 8080));
      client.watchEffective(EffectiveQuery.ofApp("app-0"), config -> {}).ready().join();
      client.watch("app-1");
      System.in.readAllBytes();
    }
  }
}
