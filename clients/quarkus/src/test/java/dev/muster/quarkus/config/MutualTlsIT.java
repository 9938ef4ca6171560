package dev.muster.quarkus.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.MusterNode;
import dev.muster.client.Planted;
import dev.muster.client.TestCa;
import dev.muster.quarkus.Connection;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MutualTlsIT {
  @Test
  void loadsConfigurationWithClientCertificate(@TempDir Path directory) throws Exception {
    TestCa ca = new TestCa(directory.resolve("ca"));
    TestCa.Issued cart = ca.issue("cart", "EC", false);
    MusterNode node = new MusterNode(directory).withMutualTls(ca).start();
    try {
      node.putAsAdmin("namespaces/shop", "{}");
      node.putAsAdmin("namespaces/shop/configs/cart.json", "{\"retries\": 3}");
      node.putAsAdmin(
          "namespaces/shop/configs/application.json?secret=true",
          "{\"password\": \"" + Planted.PASSWORD + "\"}");
      node.putAsAdmin(
          "access/roles/cart",
          """
          {"grants": [{"verbs": ["read", "reveal"], "on": "/namespaces/shop"}], "holders": ["cn:cart"]}
          """);
      ConfigSourceFactory factory =
          context -> new MusterConfigSourceFactory().sources(context, InjectionPoints.NONE);
      SmallRyeConfig config =
          new SmallRyeConfigBuilder()
              .withSources(
                  new PropertiesConfigSource(
                      Map.of(
                          "muster.url", node.uri().toString(),
                          "muster.namespace", "shop",
                          "muster.app", "cart",
                          "muster.cache-directory", directory.resolve("cache").toString(),
                          "muster.tls.ca", ca.certificate().toString(),
                          "muster.tls.certificate", cart.certificate().toString(),
                          "muster.tls.key", cart.key().toString()),
                      "test"))
              .withSources(factory)
              .build();
      assertEquals(3, config.getValue("retries", Integer.class));
      Connection.from(config).orElseThrow().client().close();
      assertEquals(Planted.PASSWORD, config.getValue("password", String.class));
      assertEquals(List.of(), Planted.in(directory.resolve("cache")));
      try (Stream<Path> cached = Files.list(directory.resolve("cache"))) {
        assertTrue(cached.anyMatch(file -> file.toString().endsWith(".cache")));
      }
    } finally {
      node.close();
    }
  }
}
