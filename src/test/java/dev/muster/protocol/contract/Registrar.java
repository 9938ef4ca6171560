package dev.muster.protocol.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.contract.ProtocolClient.Reason;
import dev.muster.protocol.contract.ProtocolClient.RejectedException;
import dev.muster.protocol.nacos.NacosTestClient;
import dev.muster.protocol.rest.Http;
import io.vertx.core.json.Json;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.zookeeper.KeeperException;
import org.eclipse.microprofile.config.ConfigProvider;

/** The protocols that can register an instance. */
enum Registrar {
  REST,
  EUREKA,
  CONSUL,
  NACOS,
  CURATOR;

  static final String ADDRESS = "127.0.0.7";
  private static final int PORT = 9000;

  /** Registers an instance of the service "cart". Closing the result deregisters it. */
  AutoCloseable register(String namespace, String token) throws Exception {
    String root = "/ns/" + namespace;
    return switch (this) {
      case REST -> {
        String path = Http.API + "/namespaces/" + namespace + "/services/cart/instances/a";
        send(token, "PUT", path, Map.of("address", ADDRESS, "port", PORT, "ttlSeconds", 600));
        yield () -> send(token, "DELETE", path, Map.of());
      }
      case EUREKA -> {
        var instance =
            Map.of(
                "instanceId",
                "a",
                "app",
                "CART",
                "hostName",
                ADDRESS,
                "ipAddr",
                ADDRESS,
                "vipAddress",
                "cart",
                "port",
                PORT);
        send(token, "POST", root + "/eureka/apps/CART", Map.of("instance", instance));
        yield () -> send(token, "DELETE", root + "/eureka/apps/CART/a", Map.of());
      }
      case CONSUL -> {
        var service = Map.of("ID", "a", "Name", "cart", "Address", ADDRESS, "Port", PORT);
        send(token, "PUT", root + "/v1/agent/service/register", service);
        yield () -> send(token, "PUT", root + "/v1/agent/service/deregister/a", Map.of());
      }
      case NACOS -> nacos(namespace, token);
      case CURATOR -> curator(namespace, token);
    };
  }

  private static void send(String token, String method, String path, Map<String, ?> body) {
    var response =
        Http.sendAsync(
                method,
                path,
                Json.encode(body),
                "Authorization",
                "Bearer " + token,
                "Content-Type",
                "application/json")
            .join();
    if (response.statusCode() == 403) {
      throw new RejectedException(Reason.DENIED, response.body());
    }
    assertEquals(2, response.statusCode() / 100, response.body());
  }

  private static AutoCloseable nacos(String namespace, String token) {
    var client = new NacosTestClient(namespace, token, "cart");
    var response =
        client.request(
            "Instance",
            Map.of(
                "type",
                "registerInstance",
                "serviceName",
                "cart",
                "instance",
                Map.of("ip", ADDRESS, "port", PORT)));
    int code = response.get("errorCode").asInt();
    if (code != 0) {
      client.close();
      assertEquals(403, code, response::toString);
      throw new RejectedException(Reason.DENIED, response.toString());
    }
    return client;
  }

  private static AutoCloseable curator(String namespace, String token) throws Exception {
    int port = ConfigProvider.getConfig().getValue("muster.zookeeper.port", int.class);
    CuratorFramework client =
        CuratorFrameworkFactory.builder()
            .connectString("127.0.0.1:" + port)
            .authorization("muster", token.getBytes(UTF_8))
            .retryPolicy(new RetryOneTime(100))
            .build();
    client.start();
    try {
      ServiceDiscoveryBuilder.builder(Void.class)
          .client(client)
          .basePath("/services/" + namespace)
          .build()
          .registerService(
              ServiceInstance.<Void>builder().name("cart").address(ADDRESS).port(PORT).build());
      return client;
    } catch (KeeperException.NoAuthException denied) {
      client.close();
      throw new RejectedException(Reason.DENIED, denied.getMessage());
    }
  }
}
