package dev.muster.bridge.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.audit.AuditEntry;
import dev.muster.bridge.engine.BridgeFixture;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.KubernetesSettings;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.bridge.engine.SyncContext;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.SecretPast;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.secret.Encryptor;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.config.secret.TextCipher;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.outbound.RemoteServer;
import dev.muster.outbound.StubServer;
import dev.muster.store.core.Bytes;
import dev.muster.store.hash.Sha256;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.write.Precondition;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConfigFillerTest extends BridgeFixture {
  private final MasterKeys keys = TestMasterKeys.of("a");
  private final Secrets secrets = new Secrets(keys);
  private final List<String> requests = new CopyOnWriteArrayList<>();

  private final List<AuditEntry> audited = new ArrayList<>();
  private final StubServer api =
      new StubServer(request -> {
        requests.add(request);
        return "{}";
      });
  private final TextCipher cipher = TextCipher.ofKey("key", "deadbeef");
  private ConfigObject.Kind kind = ConfigObject.Kind.CONFIG_MAP;
  private final ConfigFiller filler =
      new ConfigFiller(
          () -> RemoteServer.withToken(api.http, api.url(), ""),
          "",
          new EffectiveConfigs(secrets),
          cipher,
          audited::add);

  ConfigFillerTest() throws IOException, GeneralSecurityException {}

  @AfterEach
  void stopServer() {
    api.close();
  }

  @Test
  void aReferenceWithoutAValueIsWrittenOnlyForAProgramThatResolvesIt() {
    allow("*");
    kind = ConfigObject.Kind.SECRET;
    ObjectNode variables = object("cart");
    variables.withObject("/metadata/annotations").put(ConfigObject.KEY, "app.env");
    publish("cart.yaml", "password: ${DB_PW}", false);
    assertLinesMatch(
        List.of("A value has a .* to a missing key.*"),
        round(variables).problems().stream().map(Problem::detail).toList());
    assertEquals(List.of(), requests);

    assertEquals(1, round(object("cart")).filled());
    publish("cart.yaml", "password: ${DB_PW:none}", false);
    assertEquals(List.of(), round(variables).problems());
    assertEquals(2, requests.size());
  }

  @Test
  void fillsAndAuditsOnlyTheAllowedApplications() {
    allow("cart");
    List.of("cart.yaml", "pay.yaml", "cart-admin.yaml", "cart-admin-prod.yaml")
        .forEach(item -> publish(item, "a: 1", false));
    ObjectNode byProfile = object("cart");
    byProfile.withObject("/metadata/annotations").put(ConfigObject.PROFILES, "admin");
    assertLinesMatch(
        List.of(".* include pay.", ".* include cart-admin."),
        round(object("pay"), byProfile, object("cart")).problems().stream()
            .map(Problem::detail)
            .toList());
    assertEquals(1, requests.size());
    assertEquals(List.of("bridge.fill shop/cart done"), auditedObjects());
    assertLinesMatch(List.of("namespaces/\\w+/configs/cart.yaml"), audited.get(0).items());
  }

  @Test
  void aFailedWriteStopsNoOther() {
    allow("*");
    List.of("a.yaml", "b.yaml", "c.yaml").forEach(item -> publish(item, "a: 1", false));
    api.status = request -> request.contains("/a?") ? 403 : request.contains("/b?") ? 500 : 200;
    var outcome = round(object("a"), object("b"), object("c"));
    assertEquals(1, outcome.filled());
    assertEquals(List.of("a"), outcome.problems().stream().map(Problem::id).toList());
    assertEquals("PATCH /configmaps/b returned HTTP 500", outcome.error());
    assertEquals(
        List.of("bridge.fill shop/b unknown", "bridge.fill shop/c done"), auditedObjects());
  }

  @Test
  void onlyASecretGetsDecryptedValues() {
    allow("*");
    publish("cart.yaml", "a: '{cipher}" + cipher.encrypt("hunter2").orElseThrow() + "'", false);
    round(object("cart"));
    assertTrue(api.lastBody.contains("{cipher}"), api.lastBody);
    kind = ConfigObject.Kind.SECRET;
    ObjectNode secret = object("cart");
    secret.withObject("/metadata").put("uid", "another");
    round(secret);
    assertTrue(
        api.lastBody.contains(Base64.getEncoder().encodeToString("a=hunter2\n".getBytes(UTF_8))),
        api.lastBody);
  }

  @Test
  void aConfigMapLacksTheKeysThatASecretOverrides() {
    allow("*");
    publish("application.yaml", "{password: dev-only, hosts: [dev-only], pool: 5}", false);
    publish("cart.yaml", "{password: hunter2, hosts: [hunter2]}", true);
    assertEquals(1, round(object("cart")).problems().size());
    assertTrue(api.lastBody.contains("\"pool=5\\n\""), api.lastBody);
  }

  private List<String> auditedObjects() {
    return audited.stream()
        .map(at -> at.action() + " " + at.facts().get("object") + " " + at.outcome().text())
        .toList();
  }

  @Test
  void adoptsTheObjectOfAnOldVersionButDoesNotFightOverIt() {
    allow("*");
    publish("cart.yaml", "a: 1", false);
    assertEquals(1, round(filledByOldVersion("cart", "1")).filled());
    assertEquals(1, round(filledByOldVersion("cart", "3")).problems().size());
    assertEquals(1, requests.size());
  }

  @Test
  void emptiesAConfigMapThatCannotBeFilledAndHasANewSecret() {
    allow("*");
    publish("application.yaml", "password: hunter2", false);
    publish("cart.yaml", "muster.include: missing.yaml", false);
    fill("hunter2");
    assertEquals(List.of(), requests, "without a secret, the last good content stays");

    publish("application.yaml", "password: hunter2", true);
    new Encryptor(store, keys, List.of(new SecretPast(secrets))).catchUp();
    fill("hunter2");
    assertLinesMatch(List.of("PATCH /configmaps/cart.*"), requests);
    fill("");
    assertEquals(1, requests.size(), "an empty key is not written again");
  }

  @Test
  void keepsAConfigMapThatCannotBeFilledIfItsSecretWasNeverPlain() {
    allow("*");
    publish("application.yaml", "password: hunter2", true);
    publish("application.yaml", "password: hunter3", true);
    publish("cart.yaml", "muster.include: missing.yaml", false);
    fill("{}");
    assertEquals(List.of(), requests);
  }

  private void publish(String item, String text, boolean isSecret) {
    new DirectChanges(store, secrets)
        .put(
            NS,
            item,
            new Content("application/yaml", Bytes.utf8(text)),
            new MetadataChange(null, null, null, isSecret),
            Publication.ANONYMOUS,
            new Precondition.None())
        .join();
  }

  /** Runs a round that fails to fill a ConfigMap, to which the bridge has written this content. */
  private void fill(String content) {
    ObjectNode json = filledByOldVersion("cart", "1");
    json.putObject("data").put("cart.json", content);
    json.withObject("/metadata/annotations")
        .put(ConfigObject.KEY, "cart.json")
        .put(ConfigObject.CLUSTER, Ownership.Writer.of(store.local(), bridge()).cluster())
        .put(ConfigObject.CHECKSUM, Sha256.hex(Bytes.utf8(content).array()));
    var outcome = round(json);
    assertEquals(0, outcome.filled());
    assertEquals(1, outcome.problems().size());
  }

  private static ObjectNode object(String application) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ObjectNode metadata =
        json.putObject("metadata").put("name", application).put("uid", application);
    metadata.putObject("labels").put(ConfigObject.APPLICATION, application);
    return json;
  }

  private ObjectNode filledByOldVersion(String application, String resourceVersion) {
    ObjectNode json = object(application);
    json.withObject("/metadata").put("resourceVersion", resourceVersion);
    json.withObject("/metadata/annotations").put(ConfigObject.BRIDGE, NS + "/" + BRIDGE.name());
    return json;
  }

  private ConfigFiller.Outcome round(ObjectNode... objects) {
    var term = new LeaderTerm(store.local().tree().find(LeaderTerm.PATH).stat().modifiedRevision());
    var context =
        new SyncContext(
            store, term, connector, InstanceLimits.DEFAULT, store.clock(), Runnable::run);
    return filler.update(
        context, bridge(), Stream.of(objects).map(json -> ConfigObject.read(kind, json)).toList());
  }

  private void allow(String... applications) {
    var options = new KubernetesSettings("", true, false, List.of(applications));
    put(
        new BridgeSettings(
            BridgeSettings.Type.KUBERNETES,
            "http://old",
            BridgeSettings.Direction.IMPORT,
            List.of("*"),
            0,
            "",
            "shop",
            "",
            null,
            "",
            options));
  }
}
