package dev.muster.protocol.eureka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.rest.Http;
import io.restassured.path.json.JsonPath;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;

/** Sends Eureka requests to one namespace. Single quotes in JSON stand for double quotes. */
record EurekaApi(String namespace, String token) {
  private static final String JSON = "application/json";

  /** Returns a minimal registration of the application CART, with additional JSON fields. */
  static String registration(String id, String extraFields) {
    var instance =
        JsonObject.of(
            "instanceId",
            id,
            "app",
            "CART",
            "hostName",
            "127.0.0.1",
            "ipAddr",
            "127.0.0.1",
            "port",
            8080);
    return JsonObject.of(
            "instance",
            instance.mergeIn(new JsonObject("{" + extraFields.replace('\'', '"') + "}")))
        .encode();
  }

  void register(String id, String extraFields) {
    send(204, "POST", "apps/CART", registration(id, extraFields));
  }

  JsonPath instance(String id) {
    return get("apps/CART/" + id).setRootPath("instance");
  }

  JsonPath get(String path) {
    return JsonPath.from(send(200, "GET", path, ""));
  }

  String send(int status, String method, String path, String body) {
    return send(status, method, path, body, JSON);
  }

  String send(int status, String method, String path, String body, String type) {
    var response = request(method, "/ns/" + namespace + "/eureka/" + path, body, type);
    assertEquals(status, response.statusCode(), response.body());
    return response.body();
  }

  /** Calls the REST API below the namespace's services. */
  JsonPath rest(String method, String path, String body) {
    return api(method, "/namespaces/" + namespace + "/services/" + path, body);
  }

  JsonPath api(String method, String path, String body) {
    var response = request(method, Http.API + path, body.replace('\'', '"'), JSON);
    assertEquals(2, response.statusCode() / 100, response.body());
    return JsonPath.from(response.body());
  }

  private HttpResponse<String> request(String method, String path, String body, String type) {
    List<String> headers = new ArrayList<>(List.of("Content-Type", type, "Accept", type));
    if (!token.isEmpty()) {
      headers.addAll(List.of("Authorization", "Bearer " + token));
    }
    return Http.sendAsync(method, path, body, headers.toArray(String[]::new)).join();
  }
}
