package dev.muster.canary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/** A cluster of one node with its own master key and administrator, which requires tokens. */
final class Region {
  final String name;
  final int port = Servers.freePort();
  final String url = "http://127.0.0.1:" + port;

  private final Servers servers;
  private final byte[] key;
  private final String adminToken;
  private final List<Process> processes = new ArrayList<>();
  private String standbyToken = "";
  private int commands;

  /** The name must have four letters, from which the master key is made. */
  Region(Servers servers, String name) {
    this.servers = servers;
    this.name = name;
    this.key = name.repeat(8).getBytes(StandardCharsets.UTF_8);
    this.adminToken = "muster_admin_" + HexFormat.of().formatHex(key, 0, 20);
  }

  void start() {
    processes.add(
        servers.java(
            name,
            Servers.MUSTER_JAR,
            List.of(
                "quarkus.http.host=127.0.0.1",
                "quarkus.http.port=" + port,
                "muster.data.dir=" + servers.directory.resolve(name),
                "muster.zookeeper.enabled=false",
                "muster.nacos.enabled=false",
                "muster.outbound.allow=127.0.0.1/32",
                "muster.access.tokens-on-loopback=true",
                "muster.access.first-token=" + adminToken,
                "muster.secrets.keys=k1:" + Base64.getEncoder().encodeToString(key))));
  }

  void awaitReady() {
    Servers.until(
        name + " is ready",
        () ->
            trySend("GET", "access/me", "").status() == 200
                && Servers.get(url + "/q/health/ready").status() == 200);
  }

  void kill() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }

  /** Sends JSON, which may have single quotes, to a path below {@code /api/v1/}. */
  Servers.Response trySend(String method, String path, String json) {
    return Servers.send(method, url + "/api/v1/" + path, json.replace('\'', '"'), adminToken);
  }

  JsonNode send(String method, String path, String json) {
    Servers.Response response = trySend(method, path, json);
    assertTrue(response.status() / 100 == 2, response::toString);
    return response.json();
  }

  String item(String item) {
    return trySend("GET", "namespaces/shop/configs/" + item, "").body();
  }

  /** Creates a token and a role of the same name. */
  String createToken(String token, String grants) {
    send("PUT", "access/roles/" + token, "{'grants':[" + grants + "]}");
    return send("POST", "access/tokens", "{'name':'%1$s','roles':['%1$s']}".formatted(token))
        .path("token")
        .asText();
  }

  /** Makes this region the standby of another, with the consent of both. */
  void follow(Region primary) {
    if (primary.standbyToken.isEmpty()) {
      primary.standbyToken =
          primary.createToken(
              name,
              "{'verbs':['read','register','reveal'],'on':'/namespaces/shop'},"
                  + "{'verbs':['admin'],'on':'/standby'}");
    }
    send(
        "PUT",
        "namespaces/shop/bridges/" + primary.name,
        "{'type':'muster','url':'%s','credential':'%s','config':{'access':true}}"
            .formatted(primary.url, primary.standbyToken));
  }

  String configState(String bridge) {
    return status(bridge).at("/config/state").asText();
  }

  String oldPrimary(String bridge) {
    return status(bridge).at("/oldPrimary/state").asText();
  }

  private JsonNode status(String bridge) {
    return send("GET", "namespaces/shop/bridges/" + bridge, "").path("status");
  }

  /** Runs the command line in the namespace, checks its exit code, and returns its output. */
  String cli(int exit, String arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "env", "MUSTER_URL=" + url, "MUSTER_TOKEN=" + adminToken, "MUSTER_NAMESPACE=shop"));
    command.addAll(Servers.javaCommand(Servers.MUSTER_JAR, List.of()));
    command.addAll(List.of(arguments.split(" ")));
    String log = name + "-command-" + ++commands;
    int code = servers.launch(log, command).onExit().join().exitValue();
    String output = Files.readString(servers.directory.resolve(log + ".log"));
    assertEquals(exit, code, arguments + ": " + output);
    return output;
  }
}
