package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.ApiResponse;
import org.openapitools.client.api.ConfigurationApi;
import org.openapitools.client.api.NamespacesApi;
import org.openapitools.client.api.ServicesApi;
import org.openapitools.client.model.InstanceBody;
import org.openapitools.client.model.NamespaceBody;

/** Uses the default Java client that openapi-generator builds from the OpenAPI document. */
class GeneratedClientIT {
  private static final String ITEM = "web/a.yaml";

  @TempDir static Path directory;
  private static MusterProcess node;
  private static ApiClient client;

  @BeforeAll
  static void start() {
    node = new MusterProcess("n1", directory.resolve("data"), Path.of("target", "muster"));
    node.set("muster.access.tokens-on-loopback", "true").start().awaitReady();
    client = anonymousClient();
    Await.until(
        MusterProcess.READY_WITHIN,
        () -> "the first token is accepted",
        () -> {
          client.setBearerToken(Files.readString(node.data().resolve("admin-token")).strip());
          new NamespacesApi(client)
              .putNamespace("shop")
              .namespaceBody(new NamespaceBody())
              .execute();
          return true;
        });
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void needsAToken() {
    var request = new ConfigurationApi(anonymousClient()).getConfig("shop", ITEM);
    assertEquals(401, assertThrows(ApiException.class, request::execute).getCode());
  }

  @Test
  void publishesAndLongPolls() throws Exception {
    ConfigurationApi configs = new ConfigurationApi(client);
    assertEquals(ITEM, configs.putConfig("shop", ITEM, file("pool: 8")).execute().getName());
    ApiResponse<File> first = configs.getConfig("shop", ITEM).executeWithHttpInfo();
    assertEquals("pool: 8", Files.readString(first.getData().toPath()));

    String etag = first.getHeaders().get("etag").get(0);
    FutureTask<File> poll =
        new FutureTask<>(
            configs.getConfig("shop", ITEM).ifNoneMatch(etag).prefer("wait=50")::execute);
    new Thread(poll).start();
    // A shorter poll expires while the first one is still waiting.
    var expiring = configs.getConfig("shop", ITEM).ifNoneMatch(etag).prefer("wait=1");
    assertEquals(304, assertThrows(ApiException.class, expiring::execute).getCode());
    configs.putConfig("shop", ITEM, file("pool: 16")).ifMatch(etag).execute();
    assertEquals("pool: 16", Files.readString(poll.get(30, TimeUnit.SECONDS).toPath()));
  }

  @Test
  void registersAnInstance() throws Exception {
    ServicesApi services = new ServicesApi(client);
    services
        .registerInstance(
            "shop", "web", "web-1", new InstanceBody().address("127.0.0.1").port(8080))
        .execute();
    var instances =
        services.listInstances("shop", "web").execute().getInstancePage().getInstances();
    assertEquals(1, instances.size());
    assertEquals("web-1", instances.get(0).getId());
    assertEquals(8080, instances.get(0).getPort());
  }

  private static ApiClient anonymousClient() {
    return new ApiClient()
        .setBasePath(node.uri().toString())
        .setReadTimeout(60_000)
        .setTempFolderPath(directory.toString());
  }

  private static File file(String content) throws Exception {
    return Files.writeString(directory.resolve("upload"), content).toFile();
  }
}
