package dev.muster.protocol.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooKeeper;

/** The official ZooKeeper client, reading instances as Curator does. */
final class ZooKeeperClient implements ProtocolClient {
  private final ZooKeeper client;
  private final String configs;
  private final String services;

  ZooKeeperClient(Login login) throws IOException {
    int port = login.ports().zooKeeper();
    client = new ZooKeeper("127.0.0.1:" + port, 30_000, event -> {});
    if (login.token() != null) {
      client.addAuthInfo("muster", login.token().getBytes(UTF_8));
    }
    configs = "/config/" + login.namespace() + "/";
    services = "/services/" + login.namespace() + "/";
  }

  @Override
  public String read(String item) throws Exception {
    return data(configs + item);
  }

  @Override
  public void write(String item, String content) throws Exception {
    checked(() -> client.setData(configs + item, content.getBytes(UTF_8), -1));
  }

  @Override
  public CompletableFuture<Boolean> watch(String item) throws Exception {
    var changed = new CompletableFuture<Boolean>();
    client.getData(
        configs + item,
        event -> changed.complete(event.getType() == EventType.NodeDataChanged),
        null);
    return changed;
  }

  @Override
  public Set<String> routableAddresses(String service) throws Exception {
    Set<String> addresses = new HashSet<>();
    for (String id : client.getChildren(services + service, false)) {
      var instance = new JsonObject(describe(service, id));
      if (instance.getBoolean("enabled", true)) {
        addresses.add(instance.getString("address"));
      }
    }
    return addresses;
  }

  @Override
  public String describe(String service, String id) throws Exception {
    return data(services + service + "/" + id);
  }

  /** Returns nothing for a node that does not exist. */
  String dataIfExists(String path) throws Exception {
    try {
      return data(path);
    } catch (KeeperException.NoNodeException gone) {
      return "";
    }
  }

  private String data(String path) throws Exception {
    return new String(checked(() -> client.getData(path, false, null)), UTF_8);
  }

  private static <T> T checked(Callable<T> request) throws Exception {
    while (true) {
      try {
        return request.call();
      } catch (KeeperException.NoAuthException | KeeperException.AuthFailedException denied) {
        throw new RejectedException(Reason.DENIED, denied.getMessage());
      } catch (KeeperException.ConnectionLossException disconnected) {
        // A revoked client learns why it was disconnected when it reconnects.
      }
    }
  }

  @Override
  public void close() {
    try {
      client.close();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
