package dev.muster.quarkus.deployment.devservices;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.Curl;
import dev.muster.client.Operator;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests seeding against a real server. */
class SeedIT {
  @TempDir Path folder;

  @Test
  void publishesOnlyChangedFiles() throws Exception {
    Path jar = Path.of(System.getProperty("muster.jar"));
    var spec = new DevServer.Spec(jar, 0, Duration.ofSeconds(60), "shop", folder.resolve("none"));
    try (DevServer server = DevServer.start(spec)) {
      Seed seed = new Seed(folder, new ServerApi(server.url(), "shop"));
      Path cart = Files.createDirectory(folder.resolve("cart")).resolve("application.yaml");
      Files.writeString(cart, "a: 1");
      Files.writeString(folder.resolve("shared.yaml"), "b: 1");
      Files.writeString(folder.resolve(".shared.yaml.swp"), "{");
      seed.publishChanges();
      assertEquals("a: 1", item(server, "cart/application.yaml").body());
      assertEquals(404, item(server, ".shared.yaml.swp").statusCode());

      Files.writeString(cart, "a: [1");
      String message = assertThrows(IOException.class, seed::publishChanges).getMessage();
      assertTrue(message.contains("cart/application.yaml"), message);

      new Operator(server.url(), "shop").put("shared.yaml", "b: edited");
      Files.writeString(cart, "a: [1, 2]");
      seed.publishChanges();
      assertEquals("a: [1, 2]", item(server, "cart/application.yaml").body());
      assertEquals("b: edited", item(server, "shared.yaml").body());

      Files.delete(cart);
      seed.publishChanges();
      assertEquals(404, item(server, "cart/application.yaml").statusCode());
    }
  }

  private static HttpResponse<String> item(DevServer server, String name) {
    return new Curl(server.url()).send("GET", "namespaces/shop/configs/" + name, "");
  }
}
