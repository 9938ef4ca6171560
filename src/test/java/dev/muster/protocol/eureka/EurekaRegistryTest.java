package dev.muster.protocol.eureka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.json.Json;
import dev.muster.protocol.rest.Http;
import dev.muster.service.discovery.ServiceSets;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
class EurekaRegistryTest {
  @Inject ReplicatedStore store;
  private EurekaApi eureka;
  private long nowMillis;

  @BeforeEach
  void createNamespace() {
    eureka = new EurekaApi(Http.createNamespace(), "");
    nowMillis = System.currentTimeMillis();
  }

  @Test
  void theDeltaHoldsOnlyRecentChanges() {
    Stream.of("a", "b", "c").forEach(id -> eureka.register(id, ""));
    nowMillis += 2 * EurekaRegistry.RETENTION_MILLIS;
    EurekaRegistry node = newRegistry();
    assertEquals(List.of(), changes(node));
    eureka.send(200, "DELETE", "apps/CART/a", "");
    eureka.register("b", "'status':'DOWN'");
    assertEquals(List.of("b ADDED", "a DELETED"), changes(node));
    byte[] full = node.full(EurekaEncoding.XML);
    byte[] delta = node.delta(EurekaEncoding.JSON);
    nowMillis += EurekaRegistry.RETENTION_MILLIS;
    assertSame(delta, refreshed(node).delta(EurekaEncoding.JSON));
    nowMillis += EurekaRegistry.REFRESH_MILLIS;
    assertEquals(List.of(), changes(node));
    assertEquals("DOWN_1_UP_1_", hash(node.delta(EurekaEncoding.JSON)));
    assertSame(full, node.full(EurekaEncoding.XML));
    eureka.rest("PUT", "cart/weights", "{'weights':[{'where':'id=c','weight':5}]}");
    assertTrue(changes(node).contains("c ADDED"));
  }

  @Test
  void theDeltaListsAnInstanceThatCameAndWentBetweenReads() {
    EurekaRegistry node = refreshed(newRegistry());
    eureka.register("a", "");
    eureka.send(200, "DELETE", "apps/CART/a", "");
    assertEquals(List.of("a DELETED"), changes(node));
    assertEquals(List.of("a DELETED"), changes(newRegistry()));

    eureka.register("a", "");
    assertEquals(List.of("a ADDED"), changes(node));
    assertEquals(List.of("a ADDED"), changes(newRegistry()));
    eureka.send(200, "DELETE", "apps/CART/a", "");
    eureka.register("b", "");
    nowMillis += 2 * EurekaRegistry.RETENTION_MILLIS;
    assertEquals(List.of(), changes(newRegistry()));
  }

  @Test
  void aClientStaysCorrectAcrossNodesThatDropTheirCaches() {
    Random random = new Random(1);
    EurekaRegistry[] nodes = {newRegistry(), newRegistry(), newRegistry()};
    Map<String, JsonNode> cache = new HashMap<>();
    int fullFetches = 0;
    for (int step = 0; step < 60; step++) {
      // Replacing one instance with another leaves the hash code unchanged.
      String removed = "i" + random.nextInt(6);
      if (cache.containsKey(removed)) {
        eureka.send(200, "DELETE", "apps/CART/" + removed, "");
      }
      eureka.register("i" + random.nextInt(6), "'port':" + (1_000 + step));
      if (step % 7 == 0) {
        nodes[random.nextInt(3)] = newRegistry();
      }
      EurekaRegistry node = refreshed(nodes[random.nextInt(3)]);
      apply(node.delta(EurekaEncoding.JSON), cache);
      if (!hash(node.delta(EurekaEncoding.JSON)).equals("UP_" + cache.size() + "_")) {
        fullFetches++;
        cache = apply(node.full(EurekaEncoding.JSON), new HashMap<>());
      }
      assertEquals(
          apply(refreshed(newRegistry()).full(EurekaEncoding.JSON), new HashMap<>()), cache);
    }
    assertEquals(0, fullFetches);
  }

  @Test
  void aLargeNamespaceIsRefreshedOncePerInterval() {
    for (int i = 0; i < 64; i++) {
      eureka.register("i" + i, "'metadata':{'padding':'" + "x".repeat(1_024) + "'}");
    }
    nowMillis += 2 * EurekaRegistry.RETENTION_MILLIS;
    EurekaRegistry node = refreshed(newRegistry());
    eureka.register("a", "");
    assertEquals(List.of(), changes(node));
    nowMillis += EurekaRegistry.REFRESH_MILLIS;
    assertEquals(List.of("a ADDED"), changes(node));
  }

  @Test
  void staysWithinItsMemoryLimit() {
    eureka.register("a", "");
    EurekaRegistry node = new EurekaRegistry(() -> nowMillis, refreshed(newRegistry()).bytes());
    assertEquals(List.of("a ADDED"), changes(node));
    eureka.register("b", "");
    assertEquals(
        ErrorCode.UNAVAILABLE, assertThrows(MusterException.class, () -> refreshed(node)).code());
    eureka.send(200, "DELETE", "apps/CART/a", "");
    assertEquals(List.of("b ADDED"), changes(node));
  }

  private EurekaRegistry newRegistry() {
    return new EurekaRegistry(() -> nowMillis, 1 << 20);
  }

  private EurekaRegistry refreshed(EurekaRegistry node) {
    node.refresh(ServiceSets.of(store, eureka.namespace()));
    return node;
  }

  private List<String> changes(EurekaRegistry node) {
    return instances(refreshed(node).delta(EurekaEncoding.JSON)).stream()
        .map(json -> json.get("instanceId").asText() + " " + json.get("actionType").asText())
        .toList();
  }

  private static Map<String, JsonNode> apply(byte[] document, Map<String, JsonNode> cache) {
    instances(document).forEach(json -> cache.put(json.get("instanceId").asText(), json));
    cache.values().removeIf(json -> json.get("actionType").asText().equals("DELETED"));
    return cache;
  }

  private static List<JsonNode> instances(byte[] document) {
    return Json.decode(document, JsonNode.class).findParents("instanceId");
  }

  private static String hash(byte[] document) {
    return Json.decode(document, JsonNode.class).at("/applications/apps__hashcode").asText();
  }
}
