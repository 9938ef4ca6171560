package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.discovery.health.probe.Certificates;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.PfxOptions;
import io.vertx.core.net.SSLOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests ZooKeeper's client over TLS. The REST tests cover how certificates map to roles. */
@Tag("extended")
class ZooKeeperTlsTest {
  private static final String SERVER = "ip:127.0.0.1";
  private static final String CLIENT = "dns:payment.shop";

  @TempDir Path directory;

  private Path file(String name) {
    return directory.resolve(name.replaceAll("[^a-z0-9]", "_") + ".p12");
  }

  private PfxOptions keys(String name) {
    return new PfxOptions()
        .setPath(file(name).toString())
        .setPassword(new String(Certificates.PASSWORD));
  }

  private static int listen(LocalZooKeeperAdapter adapter, NetServerOptions options)
      throws Exception {
    return adapter
        .listener
        .listen(options)
        .toCompletionStage()
        .toCompletableFuture()
        .get(20, TimeUnit.SECONDS);
  }

  private NetServerOptions tlsOptions() {
    return new NetServerOptions()
        .setHost("127.0.0.1")
        .setPort(0)
        .setSsl(true)
        .setKeyCertOptions(keys(SERVER))
        .setTrustOptions(keys(CLIENT))
        .setClientAuth(ClientAuth.REQUEST);
  }

  private ZKClientConfig configTrusting(Certificates server) throws Exception {
    Path pem = Files.createTempFile(directory, "server", ".pem");
    Files.writeString(pem, server.certificate());
    ZKClientConfig config = new ZKClientConfig();
    config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
    config.setProperty(
        ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, ClientCnxnSocketNetty.class.getName());
    config.setProperty(
        "zookeeper.ssl.hostnameVerification",
        "false"); // Verification would do a reverse DNS lookup.
    config.setProperty("zookeeper.ssl.trustStore.location", pem.toString());
    return config;
  }

  @Test
  void identifiesClientByCertificateSubject() throws Exception {
    Certificates server = Certificates.of(directory, SERVER);
    Certificates.of(directory, CLIENT);
    ZKClientConfig config = configTrusting(server);
    config.setProperty("zookeeper.ssl.keyStore.location", file(CLIENT).toString());
    config.setProperty("zookeeper.ssl.keyStore.password", new String(Certificates.PASSWORD));
    try (LocalZooKeeperAdapter adapter = new LocalZooKeeperAdapter()) {
      int port = listen(adapter, tlsOptions());
      ZooKeeper payment = adapter.connect(port, event -> {}, config);
      List<ACL> ownerAcl =
          Collections.singletonList(new ACL(Perms.ALL, new Id("x509", "CN=payment.shop")));
      payment.create("/own", new byte[100_000], ownerAcl, CreateMode.PERSISTENT);
      assertArrayEquals(new byte[100_000], payment.getData("/own", false, null));
      payment.create("/too", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
      for (ZooKeeper other :
          List.of(adapter.connect(), adapter.connect(port, event -> {}, configTrusting(server)))) {
        for (String path : List.of("/own", "/too")) {
          assertThrows(
              KeeperException.NoAuthException.class, () -> other.getData(path, false, null));
        }
      }
    }
  }

  @Test
  void reloadsCertificateWithoutRestart() throws Exception {
    String renewed = "ip:127.0.0.1,dns:renewed";
    Certificates server = Certificates.of(directory, SERVER);
    Certificates.of(directory, CLIENT);
    Certificates newer = Certificates.of(directory, renewed);
    try (LocalZooKeeperAdapter adapter = new LocalZooKeeperAdapter()) {
      int port = listen(adapter, tlsOptions());
      ZooKeeper before = adapter.connect(port, event -> {}, configTrusting(server));
      adapter.listener.updateTls(
          new SSLOptions().setKeyCertOptions(keys(renewed)).setTrustOptions(keys(CLIENT)));
      adapter.connect(port, event -> {}, configTrusting(newer)).exists("/", false);
      before.exists("/", false);
    }
  }
}
