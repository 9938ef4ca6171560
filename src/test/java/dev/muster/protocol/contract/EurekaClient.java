package dev.muster.protocol.contract;

import io.restassured.RestAssured;
import io.restassured.response.Response;
import java.util.Set;

record EurekaClient(ProtocolClient.Login login) implements ProtocolClient {
  @Override
  public Set<String> routableAddresses(String service) {
    return Set.copyOf(
        get("vips/" + service)
            .jsonPath()
            .getList(
                "applications.application.instance.flatten().findAll { it.status == 'UP' }.ipAddr",
                String.class));
  }

  @Override
  public String describe(String service, String id) {
    return get("apps/" + service + "/" + id).asString();
  }

  private Response get(String path) {
    return RestAssured.given()
        .auth()
        .preemptive()
        .basic("app", login.token())
        .accept("application/json")
        .get("/ns/" + login.namespace() + "/eureka/" + path);
  }
}
