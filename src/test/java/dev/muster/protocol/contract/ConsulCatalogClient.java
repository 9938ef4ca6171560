package dev.muster.protocol.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.rest.Http;
import io.restassured.path.json.JsonPath;
import java.util.Set;

/** Discovers services through Consul's health endpoint. */
record ConsulCatalogClient(Login login) implements ProtocolClient {
  @Override
  public Set<String> route(String service) {
    return Set.copyOf(
        JsonPath.from(health(service + "?passing")).getList("Service.Address", String.class));
  }

  @Override
  public String describe(String service, String id) {
    return health(service);
  }

  private String health(String query) {
    var response =
        Http.getLater(
                "/v1/health/service/" + query,
                "X-Consul-Namespace",
                login.namespace(),
                "X-Consul-Token",
                login.token())
            .join();
    assertEquals(200, response.statusCode(), response.body());
    return response.body();
  }
}
