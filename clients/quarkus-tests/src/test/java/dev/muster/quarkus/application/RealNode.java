package dev.muster.quarkus.application;

import dev.muster.client.MusterNode;
import dev.muster.client.Operator;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Starts a node with configuration and an invalid canary before the test application starts. Passes
 * the node's process id to the application, so that a test can kill the node.
 */
public final class RealNode implements QuarkusTestResourceLifecycleManager {
  private MusterNode node;

  @Override
  public Map<String, String> start() {
    try {
      Path directory = Files.createTempDirectory("muster-quarkus-it");
      node = new MusterNode(directory).start();
      new Operator(node.uri(), "shop")
          .createNamespace()
          .put("checkout/application.yaml", "shop: {greeting: hello, retries: 3}")
          .put(
              "application.properties",
              "stock.timeout=5s\nstock.hosts=z\nstock.limits.eu=9\nshop.banner=${shop.greeting}!")
          .put("checkout.properties", "quarkus.arc.remove-unused-beans=none")
          .put("application.yaml", "{pool: {size: 4, ports: [1, 2]}, stock.floors: 2}")
          .canary("application.yaml", "{pool.size: banana, stock.floors: banana}");
      return Map.ofEntries(
          Map.entry("muster.url", node.uri().toString()),
          Map.entry("muster.cache-directory", directory.resolve("cache").toString()),
          Map.entry("stork.cart.service-discovery.type", "muster"),
          Map.entry("stork.cart.load-balancer.type", "muster"),
          Map.entry("stork.cart.service-registrar.type", "muster"),
          Map.entry("stork.cart.service-registrar.ttl-seconds", "30"),
          Map.entry("stork.cart.service-registrar.zone", "eu-1a"),
          Map.entry("stork.cart.service-registrar.region", "eu-1"),
          Map.entry("stork.cart.service-registrar.version", "2.1"),
          Map.entry("stork.cart.service-registrar.tags", "new,canary"),
          Map.entry("stork.cart.service-registrar.ports", "grpc:9090/grpc"),
          Map.entry("stork.rpc.service-discovery.type", "muster"),
          Map.entry("stork.rpc.service-discovery.service", "cart"),
          Map.entry("stork.rpc.service-discovery.port", "grpc"),
          Map.entry("stork.rpc.service-discovery.where", "version=2.1"),
          Map.entry("test.node.process", Long.toString(node.pid())));
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void stop() {
    try {
      if (node != null) {
        node.close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
