package dev.muster.protocol.contract;

import io.restassured.path.json.JsonPath;
import java.util.Set;

final class RestClient extends HttpProtocolClient {
  RestClient(Login login) {
    super(login);
  }

  @Override
  String itemPath(String item) {
    return "/namespaces/" + login.namespace() + "/configs/" + item;
  }

  @Override
  public Set<String> routableAddresses(String service) {
    JsonPath list = JsonPath.from(get(instances(service) + "?health=passing").body());
    return Set.copyOf(list.getList("instances.findAll { it.weight > 0 }.address", String.class));
  }

  @Override
  public String describe(String service, String id) {
    return get(instances(service)).body() + get(instances(service) + "/" + id).body();
  }

  private String instances(String service) {
    return "/namespaces/" + login.namespace() + "/services/" + service + "/instances";
  }
}
