package dev.muster.bridge.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.bridge.engine.BridgeFixture;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.SyncContext;
import dev.muster.config.change.ItemWriter;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.outbound.RemoteServer;
import dev.muster.outbound.StubServer;
import dev.muster.store.core.Bytes;
import dev.muster.store.hash.Sha256;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.write.Precondition;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ConfigFillerTest extends BridgeFixture {
  private final Secrets secrets = new Secrets(TestMasterKeys.of("a"));
  private final List<String> requests = new CopyOnWriteArrayList<>();

  @Test
  void emptiesAConfigMapThatCannotBeFilledAndHasANewSecret() throws IOException {
    put(BridgeSettings.of(BridgeSettings.Type.EUREKA, "http://old"));
    publish("application.yaml", "password: hunter2", false);
    publish("cart.yaml", "muster.include: missing.yaml", false);
    fill("hunter2");
    assertEquals(List.of(), requests, "without a secret, the last good content stays");

    publish("application.yaml", "password: hunter2", true);
    fill("hunter2");
    assertLinesMatch(List.of("PATCH /configmaps/cart.*"), requests);
    fill("");
    assertEquals(1, requests.size(), "an empty key is not written again");
  }

  private void publish(String item, String text, boolean isSecret) {
    new ItemWriter(store, secrets)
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
  private void fill(String content) throws IOException {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.putObject("data").put("cart.json", content);
    ObjectNode metadata = json.putObject("metadata").put("name", "cart");
    metadata.putObject("labels").put(ConfigObject.APPLICATION, "cart");
    metadata
        .putObject("annotations")
        .put(ConfigObject.KEY, "cart.json")
        .put(ConfigObject.BRIDGE, NS + "/" + bridge().name())
        .put(ConfigObject.CHECKSUM, Sha256.hex(Bytes.utf8(content).array()));
    var term = new LeaderTerm(store.local().tree().find(LeaderTerm.PATH).stat().modifiedRevision());
    var context =
        new SyncContext(
            store, term, connector, InstanceLimits.DEFAULT, store.clock(), Runnable::run);
    try (var api =
        new StubServer(
            request -> {
              requests.add(request);
              return "{}";
            })) {
      var filler =
          new ConfigFiller(
              () -> RemoteServer.withToken(api.http, api.url(), ""),
              "",
              new EffectiveConfigs(secrets));
      var outcome =
          filler.update(
              context, bridge(), List.of(ConfigObject.read(ConfigObject.Kind.CONFIG_MAP, json)));
      assertEquals(0, outcome.filled());
      assertEquals(1, outcome.problems().size());
    }
  }
}
