package dev.muster.cluster;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.naming.NamingService;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;

/** The applications of the server's {@code ClientBench} that use nacos-client. */
public final class NacosApplications {
  private static final int SERVICES = 20;
  private static final int WATCHED_SERVICES = 10;
  private static final long TIMEOUT_MILLIS = 30_000;

  private NacosApplications() {}

  /**
   * Takes the server's URL, the number of applications and a directory for the library's files.
   * Prints each version that all have.
   */
  public static void main(String[] arguments) throws Exception {
    String server = URI.create(arguments[0]).getAuthority();
    int count = Integer.parseInt(arguments[1]);
    System.setProperty("JM.LOG.PATH", arguments[2]);
    System.setProperty("JM.SNAPSHOT.PATH", arguments[2]);
    // The library's limit on reads of one configuration applies to the whole JVM.
    System.setProperty("limitTime", "100000");
    List<NamingService> clients = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      clients.add(NacosFactory.createNamingService(server));
      clients.get(i).registerInstance("service-" + i % SERVICES, "127.0.0.1", 1 + i);
    }
    Map<String, Integer> holders = new ConcurrentHashMap<>();
    for (int i = 0; i < count; i++) {
      for (int j = 1; j <= WATCHED_SERVICES; j++) {
        clients.get(i).subscribe("service-" + (i + j) % SERVICES, event -> {});
      }
      // In a real fleet the addresses differ, and the server keeps a record for each client.
      Properties settings = new Properties();
      settings.setProperty("serverAddr", server);
      settings.setProperty("nacos.app.conn.labels", "muster.client=app-" + i);
      var listener =
          new AbstractListener() {
            private String version = "";

            @Override
            public synchronized void receiveConfigInfo(String content) {
              String before = version;
              version = content.lines().findFirst().orElseThrow();
              if (!version.equals(before) && holders.merge(version, 1, Integer::sum) == count) {
                System.out.println(version);
              }
            }
          };
      listener.receiveConfigInfo(
          NacosFactory.createConfigService(settings)
              .getConfigAndSignListener(
                  "shop.properties", "DEFAULT_GROUP", TIMEOUT_MILLIS, listener));
    }
    Thread.currentThread().join();
  }
}
