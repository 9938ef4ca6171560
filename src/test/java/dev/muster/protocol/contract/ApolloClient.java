package dev.muster.protocol.contract;

import io.restassured.path.json.JsonPath;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

final class ApolloClient extends HttpProtocolClient {
  ApolloClient(Login login) {
    super(login);
  }

  @Override
  String root() {
    return "/ns/" + login.namespace() + "/apollo";
  }

  @Override
  String itemPath(String item) {
    return "/configfiles/raw/" + item.replace("/", "/default/");
  }

  @Override
  public CompletableFuture<Boolean> watch(String item) {
    long id = JsonPath.from(get(notifications(item, -1)).body()).getLong("[0].notificationId");
    return poll(notifications(item, id));
  }

  private static String notifications(String item, long id) {
    String[] parts = item.split("/", 2);
    String watched = "[{\"namespaceName\":\"%s\",\"notificationId\":%d}]".formatted(parts[1], id);
    return "/notifications/v2?cluster=default&appId="
        + parts[0]
        + "&notifications="
        + URLEncoder.encode(watched, StandardCharsets.UTF_8);
  }
}
