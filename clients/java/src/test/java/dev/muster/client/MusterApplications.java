package dev.muster.client;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The applications of the server's {@code ClientBench} that use this client. */
public final class MusterApplications {
  private static final int SERVICES = 20;
  private static final int WATCHED_SERVICES = 10;

  private MusterApplications() {}

  /** Takes the server's URL and the number of applications. Prints each version that all have. */
  public static void main(String[] arguments) throws InterruptedException {
    int count = Integer.parseInt(arguments[1]);
    List<Muster> clients = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      clients.add(Muster.builder().server(URI.create(arguments[0])).build());
      clients
          .get(i)
          .register("service-" + i % SERVICES, Instance.of("app-" + i, "127.0.0.1", 1 + i));
    }
    Map<String, Integer> holders = new ConcurrentHashMap<>();
    for (int i = 0; i < count; i++) {
      for (int j = 1; j <= WATCHED_SERVICES; j++) {
        clients.get(i).watch("service-" + (i + j) % SERVICES);
      }
      clients
          .get(i)
          .watchEffective(
              EffectiveQuery.ofApp("shop"),
              config -> {
                String version = config.properties().get("version").value();
                if (holders.merge(version, 1, Integer::sum) == count) {
                  System.out.println("version=" + version);
                }
              })
          .ready()
          .join();
    }
    Thread.currentThread().join();
  }
}
