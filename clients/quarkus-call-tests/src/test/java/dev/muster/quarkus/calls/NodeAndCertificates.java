package dev.muster.quarkus.calls;

import dev.muster.client.MusterNode;
import dev.muster.client.Operator;
import dev.muster.client.TestCa;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Starts a node, and gives the application a certificate that it trusts. */
public final class NodeAndCertificates implements QuarkusTestResourceLifecycleManager {
  private MusterNode node;

  @Override
  public Map<String, String> start() {
    try {
      Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "node-");
      node = new MusterNode(directory).start();
      new Operator(node.uri(), "shop").createNamespace();
      TestCa ca = new TestCa(directory.resolve("ca"));
      TestCa.Issued own = ca.issue("self");
      return Map.of(
          "muster.url",
          node.uri().toString(),
          "muster.namespace",
          "shop",
          "muster.cache-directory",
          directory.resolve("cache").toString(),
          "quarkus.tls.key-store.pem.own.cert",
          own.certificate().toString(),
          "quarkus.tls.key-store.pem.own.key",
          own.key().toString(),
          "quarkus.tls.trust-store.pem.certs",
          ca.certificate().toString());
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
