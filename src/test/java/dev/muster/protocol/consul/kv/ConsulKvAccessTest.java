package dev.muster.protocol.consul.kv;

import static dev.muster.protocol.consul.kv.ConsulApi.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.audit.AuditLog;
import dev.muster.audit.DenialBudget;
import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.path.json.JsonPath;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(TokensOnly.class)
class ConsulKvAccessTest {
  private final String namespace = "consul-" + UUID.randomUUID().toString().substring(0, 8);

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  @Inject AuditLog auditLog;

  private ConsulApi admin;

  @BeforeEach
  void putKeys() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the admin token exists", () -> Files.exists(file));
    admin = new ConsulApi(namespace, Files.readString(file).trim());
    admin.rest("PUT", "", "");
    admin.put("kv/web/a", "1");
    admin.put("kv/db/a", "1");
  }

  @AfterEach
  void resetDenialBudget() {
    DenialBudget.reset(auditLog);
  }

  @Test
  void folderTokenReadsAndWritesOnlyItsFolder() {
    ConsulApi web = client("'read','publish'", "configs/web");
    assertEquals(List.of("web/a"), web.json("kv/?keys").getList(""));
    assertEquals(List.of("db/a", "web/a"), admin.json("kv/?recurse").getList("Key")); // Cached.
    assertEquals(List.of("web/a"), web.json("kv/?recurse").getList("Key"));
    assertEquals(
        List.of("web/a"),
        JsonPath.from(expect(200, web.txn(List.of("'Verb':'get-tree'"))))
            .getList("Results.KV.Key"));
    assertFalse(expect(403, web.send("DELETE", "kv/?recurse", "")).contains("db/a"));
    for (String verb : List.of("set", "get", "check-not-exists")) {
      expect(
          403,
          web.txn(List.of("'Verb':'delete','Key':'web/a'", "'Verb':'" + verb + "','Key':'db/a'")));
    }
    assertEquals(List.of("db/a", "web/a"), admin.json("kv/?keys").getList(""));
    web.delete("kv/web/?recurse");
    expect(403, web.send("PUT", "session/create", ""));
    expect(403, web.send("PUT", "event/fire/e", ""));
    assertEquals(403, web.status("session/list"));
    assertEquals(403, web.status("event/list"));
    assertEquals(200, web.status("status/leader"));
  }

  @Test
  void secretsStayEncryptedAndCannotBeGuessed() {
    admin.rest("PUT", "/configs/web/password?secret=true", "hunter2");
    ConsulApi web = client("'read','publish'", "configs/web");
    assertEquals(List.of("web/a", "web/password"), web.json("kv/web/?keys").getList(""));
    assertEquals(403, web.status("kv/web/?recurse"));
    expect(403, web.txn(List.of("'Verb':'get','Key':'web/password'")));
    long index = admin.index("kv/web/password");
    web.put("kv/web/password", "hunter2");
    assertTrue(admin.index("kv/web/password") > index);
    web.delete("kv/web/password");
    web.put("kv/web/password", "new");
    assertEquals(403, web.status("kv/web/password"));
    assertEquals("new", admin.get("kv/web/password?raw"));
  }

  @Test
  void auditsEveryKeyOfATransaction() {
    ConsulApi web = client("'publish'", "configs/web");
    expect(200, web.txn(List.of("'Verb':'set','Key':'web/b'", "'Verb':'delete','Key':'web/a'")));
    JsonPath audit = sendAsAdmin(200, "GET", "/audit?who=" + namespace, "");
    assertEquals(List.of("config.put"), audit.getList("records.action"));
    String configs = "namespaces/" + namespace + "/configs/";
    assertEquals(List.of(configs + "web/a", configs + "web/b"), audit.getList("records[0].items"));
  }

  @Test
  void aTokenForOneServiceManagesOnlyThatServicesChecks() {
    admin.put("agent/check/register", "{'Name':'disk','TTL':'5m'}");
    ConsulApi web = client("'register'", "services/web");

    web.put("agent/service/register", "{'Name':'web','Checks':[{'TTL':'5m'},{'TTL':'5m'}]}");
    web.put("agent/check/pass/service:web:2", "");

    expect(403, web.send("PUT", "agent/check/pass/disk", ""));
    expect(403, web.send("PUT", "agent/check/deregister/disk", ""));
    expect(403, web.send("PUT", "agent/check/register", "{'Name':'other','TTL':'5m'}"));
    expect(
        403,
        web.send("PUT", "agent/check/register", "{'Name':'disk','ServiceID':'web','TTL':'5m'}"));
    expect(403, web.send("PUT", "catalog/register", "{'Node':'db','Address':'127.0.0.9'}"));
    admin.createSession("");
    expect(403, web.send("PUT", "catalog/deregister", "{'Node':'127.0.0.1'}"));

    web.put("agent/service/deregister/web", "");
    assertEquals(
        List.of("disk", "serfHealth"), admin.json("health/node/127.0.0.1").getList("CheckID"));
    admin.put("catalog/deregister", "{'Node':'127.0.0.1'}");
  }

  private ConsulApi client(String verbs, String on) {
    sendAsAdmin(
        201,
        "PUT",
        "/access/roles/" + namespace,
        "{'grants':[{'verbs':[%s],'on':'/namespaces/%s/%s'}]}".formatted(verbs, namespace, on));
    String request = "{'name':'%s','roles':['%<s']}".formatted(namespace);
    return new ConsulApi(
        namespace, sendAsAdmin(201, "POST", "/access/tokens", request).getString("token"));
  }

  private JsonPath sendAsAdmin(int status, String method, String path, String body) {
    return JsonPath.from(expect(status, admin.sendAsync(method, Http.API + path, body).join()));
  }
}
