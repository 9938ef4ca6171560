package dev.muster.protocol.contract;

import io.restassured.path.json.JsonPath;
import java.net.http.HttpResponse;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Uses Consul's KV and health endpoints. */
final class ConsulClient extends HttpProtocolClient {
  ConsulClient(Login login) {
    super(login);
  }

  @Override
  String root() {
    return "/ns/" + login.namespace() + "/v1";
  }

  @Override
  String itemPath(String item) {
    return "/kv/" + item + "?raw";
  }

  @Override
  public CompletableFuture<Boolean> watch(String item) {
    String index = get(itemPath(item)).headers().firstValue("X-Consul-Index").orElseThrow();
    return poll(itemPath(item) + "&wait=50s&index=" + index);
  }

  @Override
  boolean isUnauthenticated(HttpResponse<String> response) {
    return response.statusCode() == 403 && response.body().startsWith("ACL not found");
  }

  @Override
  public Set<String> routableAddresses(String service) {
    String json = get("/health/service/" + service + "?passing").body();
    return Set.copyOf(JsonPath.from(json).getList("Service.Address", String.class));
  }

  @Override
  public String describe(String service, String id) {
    return get("/health/service/" + service).body();
  }
}
