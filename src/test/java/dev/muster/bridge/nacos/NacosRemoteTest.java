package dev.muster.bridge.nacos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.outbound.RemoteServer;
import dev.muster.outbound.StubServer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the removal of a copy after an instance has registered at its address and port. */
class NacosRemoteTest {
  private static final String CATALOG =
      "[{'groupName':'DEFAULT_GROUP','serviceName':'cart','clusterMap':{'DEFAULT':{'hosts':[%s]}}}]";
  private static final String HOST =
      "{'ip':'10.0.0.1','port':80,'clusterName':'DEFAULT','valid':true,'metadata':{%s}}";
  private static final Instance MARKED =
      new OriginMark("muster", "shop", "old", "b1", 1, "d1").addTo(Instance.of("10.0.0.1", 80));
  private static final String ORIGINAL = HOST.formatted("");
  private static final String COPY =
      HOST.formatted("'%s':'%s'".formatted(OriginMark.KEY, MARKED.metadata().get(OriginMark.KEY)));

  @Test
  void keepsAnInstanceThatHasReplacedAStillListedCopy() throws IOException {
    assertEquals(List.of(), deletions(COPY));
  }

  @Test
  void removesOnlyAnEphemeralCopyThatIsListedBesideAnInstance() throws IOException {
    assertEquals(List.of("ephemeral=true"), deletions(COPY + "," + ORIGINAL));
  }

  @ParameterizedTest
  @CsvSource({
    "snowflake, 7314#DEFAULT#DEFAULT_GROUP@@cart, instance instance",
    "snowflake, 10.0.0.1#80#DEFAULT#DEFAULT_GROUP@@cart, batch",
    "simple, 7314#DEFAULT#DEFAULT_GROUP@@cart, batch",
    "simple, 10.0.0.1#80#DEFAULT#DEFAULT_GROUP@@cart, instance instance",
    "c0ffee, c0ffee, instance instance",
    "c0ffee, 10.0.0.1#80#DEFAULT#DEFAULT_GROUP@@cart@@c0ffee, instance instance",
    "c0ffee, 10.0.0.1#80#DEFAULT#DEFAULT_GROUP@@cart, batch",
    "c0ffee, 7314#DEFAULT#DEFAULT_GROUP@@cart, batch"
  })
  void tellsACopyFromAnInstanceThatInheritsItsMetadataByTheId(
      String expected, String id, String deleted) throws IOException {
    String shown =
        COPY.replace(
            "'metadata':{",
            "'instanceId':'" + id + "','metadata':{'muster-id':'" + expected + "',");
    List<String> deletions = new CopyOnWriteArrayList<>();
    try (var server =
        new StubServer(request -> {
          if (request.startsWith("DELETE")) {
            deletions.add(request.replaceAll("\\?.*", "").replaceAll(".*/", ""));
          }
          String host = deletions.contains("batch") ? ORIGINAL : shown;
          return request.contains("/catalog/") ? CATALOG.formatted(host) : host;
        })) {
      removeFirstHost(server);
    }
    assertEquals(deleted, String.join(" ", deletions));
  }

  @ParameterizedTest
  @CsvSource({
    "1.4.8, /v1/.*=DEFAULT_GROUP@@cart&.*",
    "2.0.3, /v1/.*=DEFAULT_GROUP@@cart@@[0-9a-f]{12}&.*",
    "2.2.0.1, /v1/.*=DEFAULT_GROUP@@cart@@[0-9a-f]{12}&.*",
    "2.3.0, /v2/.*=cart&.*instanceId=[0-9a-f]{12}",
    "2.10.0, /v2/.*=cart&.*instanceId=[0-9a-f]{12}",
    "'', /v2/.*=cart&.*instanceId=[0-9a-f]{12}"
  })
  void registersACopyInTheWayThatGivesItAnIdInThatRelease(String release, String pattern)
      throws IOException {
    List<String> posts = new CopyOnWriteArrayList<>();
    try (var server =
        new StubServer(request -> {
          if (request.startsWith("POST")) {
            posts.add(request.replace("POST /nacos", "").replace("%40", "@"));
          }
          return request.contains("/catalog/")
              ? CATALOG.formatted(COPY)
              : request.endsWith("/state") ? "{'version':'" + release + "'}" : COPY;
        })) {
      RemoteRegistry nacos = open(server);
      nacos.put(nacos.list().instances().get(0));
    }
    assertLinesMatch(List.of(pattern), posts);
  }

  @ParameterizedTest
  @CsvSource({"'', snowflake, snowflake", "snowflake, '', simple"})
  void asksForTheGeneratorThatTheOriginalDoesNotUse(
      String original, String asked, String expected) {
    String generator = "preserved.instance.id.generator";
    ObjectNode host = JsonNodeFactory.instance.objectNode();
    host.putObject("metadata").put(generator, original);
    JsonNode metadata = CopyEdits.sealWithOtherGenerator(host).path("metadata");
    assertEquals(asked, metadata.path(generator).asText());
    assertEquals(expected, metadata.path("muster-id").asText());
  }

  private static RemoteRegistry open(StubServer server) {
    return new NacosRemote(
        RemoteServer.nacos(server.http, server.url()),
        "",
        BridgeSettings.of(BridgeSettings.Type.NACOS, server.url()));
  }

  private static void removeFirstHost(StubServer server) {
    RemoteRegistry nacos = open(server);
    nacos.remove(nacos.list().instances().get(0));
  }

  /** Removes the first listed host, while a request for that one instance returns the original. */
  private static List<String> deletions(String hosts) throws IOException {
    List<String> deletions = new CopyOnWriteArrayList<>();
    try (var server =
        new StubServer(request -> {
          if (request.startsWith("DELETE")) {
            deletions.add(request.substring(request.lastIndexOf('&') + 1));
          }
          return request.contains("/catalog/") ? CATALOG.formatted(hosts) : ORIGINAL;
        })) {
      removeFirstHost(server);
    }
    return deletions;
  }
}
