package dev.muster.client;

import java.io.IOException;
import java.net.URI;
import java.util.Set;

/** One real process, with whose requests the server's {@code FleetBench} compares its own. */
public final class FleetProcess {
  private FleetProcess() {}

  /**
   * Takes the server's URL, a token and whether to act as the starter does, and runs until its
   * input ends.
   */
  public static void main(String[] arguments) throws IOException {
    try (Muster client =
        Muster.builder()
            .server(URI.create(arguments[0]))
            .token(arguments[1])
            .clientName("process-0")
            .build()) {
      client.register("app-0", Instance.of("process-0", "127.1.0.1", 8080));
      if (Boolean.parseBoolean(arguments[2])) {
        var starter = new Starter();
        EffectiveWatch watch = client.applyEffective(EffectiveQuery.ofSpringApp("app-0"), starter);
        watch.ready().join();
        client.allowRestarts(watch, RestartOptions.DEFAULT, starter);
      } else {
        client.watchEffective(EffectiveQuery.ofApp("app-0"), config -> {}).ready().join();
      }
      client.watch("app-1");
      System.in.readAllBytes();
    }
  }

  private static final class Starter implements ConfigApplier, RestartHandler {
    @Override
    public Set<String> apply(EffectiveConfig config) {
      return Set.of();
    }

    @Override
    public boolean startsOnCanary() {
      return true;
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void stopTraffic() {}

    @Override
    public void resumeTraffic() {}
  }
}
