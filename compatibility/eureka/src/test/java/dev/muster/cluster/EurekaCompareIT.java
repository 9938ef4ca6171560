package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Checks that {@code muster compare eureka} finds the differences from Netflix's server. */
@EnabledIfSystemProperty(
    named = "muster.soak",
    matches = "true",
    disabledReason = "Run .ci/release")
class EurekaCompareIT {
  private static final MusterClient HTTP = new MusterClient(Duration.ofMinutes(1));

  @Test
  void reportsChangedAndMissingInstances(@TempDir Path data) throws IOException {
    try (var node = new MusterProcess("compare", data, Path.of("target", "muster")).start();
        var server = SpringApps.server(Ports.free())) {
      URI eureka =
          URI.create(
              "http://127.0.0.1:"
                  + server.getEnvironment().getProperty("server.port")
                  + "/eureka/");
      URI muster = node.awaitReady().uri();
      for (URI each : List.of(eureka, muster)) {
        register(each, "a", "");
        register(each, "b", "\"zone\": \"eu\", \"user.password\": \"first\"");
      }
      var equal = CompareCommand.run("eureka", eureka, muster);
      assertEquals(0, equal.exit(), equal::toString);

      HTTP.put(muster, "/eureka/apps/CART/b/metadata?zone=us&user.password=second", "").expect(200);
      register(eureka, "old", "");
      register(muster, "new", "");
      var changed = CompareCommand.run("eureka", eureka, muster);
      assertEquals(1, changed.exit(), changed::toString);
      assertEquals(
          List.of(
              "instance CART/b metadata.user.password: (masked), (masked)",
              "instance CART/b metadata.zone: eu, us",
              "instance CART/new -: -, present",
              "instance CART/old -: present, -"),
          changed.differences());
    }
  }

  private static void register(URI server, String id, String metadata) throws IOException {
    String body =
        """
        {"instance": {"instanceId": "%s", "status": "UP", "app": "CART", "hostName": "localhost",
          "ipAddr": "127.0.0.1", "port": {"$": 8080, "@enabled": "true"}, "vipAddress": "cart", "secureVipAddress": "cart",
          "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"},
          "leaseInfo": {"renewalIntervalInSecs": 30, "durationInSecs": 600}, "metadata": {%s}}}
        """
            .formatted(id, metadata);
    HTTP.send(server, "POST", "/eureka/apps/CART", body, "Content-Type", "application/json")
        .expect(204);
  }
}
