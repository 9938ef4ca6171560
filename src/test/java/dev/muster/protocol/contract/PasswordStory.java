package dev.muster.protocol.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.rest.Http;
import io.restassured.path.json.JsonPath;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Stores the {@link PlantedPassword} in each way, and takes it through each kind of change. */
final class PasswordStory {
  /** A file in which a team notices a password, one that was secret at once, and one of Nacos. */
  static final List<String> ITEMS =
      List.of("cart.yaml", "cart/db.yaml", "cipher-db.properties", "deleted.yaml", "renamed.yaml");

  final String shop;
  final String copy;

  /** Has the credentials that Muster uses itself. */
  final String operations;

  private final String adminToken;
  private final String receiver;
  private final ProtocolClient.OtherPorts ports;
  private String prefix = PlantedPassword.TEXT;
  private int passwords;

  /** Creates the story for new namespaces. The receiver stands in for every other server. */
  PasswordStory(String name, String adminToken, ProtocolClient.OtherPorts ports, int receiverPort) {
    this.ports = ports;
    this.shop = name;
    this.copy = name + "-copy";
    this.operations = name + "-ops";
    this.adminToken = adminToken;
    this.receiver = "http://127.0.0.1:" + receiverPort;
  }

  List<String> namespaces() {
    return List.of(shop, copy, operations);
  }

  String nextPassword() {
    return prefix + ++passwords;
  }

  String nextFile() {
    return "db:\n  password: " + nextPassword() + "\n";
  }

  void storeInPlainText() throws Exception {
    namespaces().forEach(namespace -> admin("PUT", "/namespaces/" + namespace, ""));
    inShop("PUT", "/webhooks/all", Map.of("url", receiver + "/events"));
    inShop("PUT", "/configs/cart.yaml", nextFile());
    changeInEveryWay("cart.yaml");
    admin(
        "POST",
        "/namespaces/" + copy + "/promote?from=" + shop,
        Map.of("items", List.of(Map.of("name", "cart.yaml"))));
    inShop("PUT", "/configs/renamed.yaml", nextFile());
    inShop("POST", "/rename/renamed.yaml?to=deleted.yaml", "");
  }

  void makeSecret() throws Exception {
    prefix = PlantedPassword.ALWAYS_SECRET;
    admin("PUT", "/namespaces/" + copy + "/configs/cart.yaml?secret=true", nextFile());
    inShop("PUT", "/configs/cart.yaml?secret=true", nextFile());
    inShop("PUT", "/configs/deleted.yaml?secret=true", nextFile());
    inShop("DELETE", "/configs/deleted.yaml", "");
    inShop("PUT", "/configs/cart/db.yaml?secret=true", nextFile());
    try (var nacos = connect(ContractProtocol.NACOS, shop, adminToken)) {
      nacos.write("cipher-db.properties", "db.password=" + nextPassword());
    }
    changeInEveryWay("cart/db.yaml");

    admin("POST", "/namespaces/" + copy + "/copy?from=" + shop, "");
    inShop("PUT", "/rollouts/cart/db.yaml?clients=cart-1", nextFile());
  }

  ProtocolClient connect(ContractProtocol protocol, String namespace, String token)
      throws IOException {
    return protocol.connect(login(namespace, token));
  }

  ProtocolClient.Login login(String namespace, String token) {
    return new ProtocolClient.Login(namespace, token, "other", ports);
  }

  private void changeInEveryWay(String item) throws Exception {
    inShop("PUT", "/properties/" + item + "?key=db.password", nextPassword());
    inShop("PATCH", "/configs/" + item, Map.of("db", Map.of("password", nextPassword())));
    inShop("PUT", "/metadata/" + item, Map.of("owner", "team-cart"));
    try (var consul = connect(ContractProtocol.CONSUL, shop, adminToken)) {
      consul.write(item, nextFile());
    }
    inShop("POST", "/change-requests/" + openRequest(item) + "?action=publish", "");

    int canary = inShop("PUT", "/rollouts/" + item + "?clients=cart-1", nextFile()).get("revision");
    inShop("PUT", "/reports/" + item + "?revision=" + canary + "&failed=Bad+" + nextPassword(), "");
    inShop("DELETE", "/rollouts/" + item, "");
    inShop("PUT", "/rollouts/" + item + "?clients=cart-1", nextFile());
    inShop("POST", "/rollouts/" + item + "?promote", "");

    inShop("POST", "/history/" + item + "?rollback=1", "");
    openRequest(item);
  }

  private int openRequest(String item) {
    var change = Map.of("item", item, "content", nextFile());
    return inShop("POST", "/change-requests", Map.of("changes", List.of(change))).get("number");
  }

  void storeCredentials() {
    String base = "/namespaces/" + operations;
    admin(
        "PUT",
        base + "/webhooks/chat",
        Map.of(
            "url",
            receiver + "/" + nextPassword(),
            "secret",
            "whsec_" + Base64.getEncoder().encodeToString(nextPassword().getBytes(UTF_8))));
    admin("PUT", base + "/prometheus", Map.of("url", receiver, "credential", nextPassword()));
    admin(
        "PUT",
        base + "/source",
        Map.of(
            "url", receiver + "/a.git", "token", nextPassword(), "webhookSecret", nextPassword()));
    admin(
        "PUT",
        base + "/bridges/old",
        Map.of("type", "consul", "url", receiver, "credential", nextPassword()));
    var check =
        Map.of(
            "id",
            "up",
            "type",
            "http",
            "path",
            "/health",
            "headers",
            Map.of("Authorization", "Bearer " + nextPassword()));
    int port = Integer.parseInt(receiver.substring(receiver.lastIndexOf(':') + 1));
    admin(
        "PUT",
        base + "/services/cart/instances/cart-1",
        Map.of("address", "127.0.0.1", "port", port, "ttlSeconds", 600, "checks", List.of(check)));
    admin(
        "PUT",
        "/access/users/" + shop,
        Map.of("roles", List.of("reader"), "password", nextPassword()));
  }

  /** Returns a new token with these verbs in the story's namespaces. */
  String token(String name, String... verbs) {
    String role = shop + "-" + name;
    var grants =
        namespaces().stream().map(at -> Map.of("verbs", verbs, "on", "/namespaces/" + at)).toList();
    admin("PUT", "/access/roles/" + role, Map.of("grants", grants));
    return tokenWithRole(name, role);
  }

  String tokenWithRole(String name, String role) {
    return admin(
            "POST", "/access/tokens", Map.of("name", shop + "-" + name, "roles", List.of(role)))
        .getString("token");
  }

  JsonPath inShop(String method, String path, Object body) {
    return admin(method, "/namespaces/" + shop + path, body);
  }

  JsonPath admin(String method, String path, Object body) {
    String type =
        body instanceof String
            ? "text/plain"
            : method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
    var response =
        Http.sendAsync(
                method,
                Http.API + path,
                body instanceof String text ? text : Json.encode(body),
                "Authorization",
                "Bearer " + adminToken,
                "Muster-Client",
                "cart-1",
                "Content-Type",
                type)
            .join();
    assertEquals(2, response.statusCode() / 100, path + ": " + response.body());
    return JsonPath.from(response.body());
  }
}
