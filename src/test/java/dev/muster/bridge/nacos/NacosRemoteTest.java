package dev.muster.bridge.nacos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.OriginMark;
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
    "7314#DEFAULT#DEFAULT_GROUP@@cart, instance instance",
    "10.0.0.1#80#DEFAULT#DEFAULT_GROUP@@cart, batch"
  })
  void tellsACopyFromAnInstanceThatInheritsItsMetadataByTheId(String id, String deleted)
      throws IOException {
    String shown =
        COPY.replace(
            "'metadata':{", "'instanceId':'" + id + "','metadata':{'muster-id':'snowflake',");
    List<String> deletions = new CopyOnWriteArrayList<>();
    try (var server =
        new StubServer(
            request -> {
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
    "2.3.1, true",
    "2.10.0, true",
    "2.4.0.1, true",
    "2.3.0, false",
    "1.4.8, false",
    "'', false"
  })
  void knowsWhichVersionsHaveSnowflakeIds(String version, boolean expected) {
    assertEquals(expected, CopyEdits.hasSnowflakeIds(version));
  }

  private static void removeFirstHost(StubServer server) {
    RemoteRegistry nacos =
        new NacosClients(server.http)
            .registry(BridgeSettings.of(BridgeSettings.Type.NACOS, server.url()), "");
    nacos.remove(nacos.list().instances().get(0));
  }

  /** Removes the first listed host, while a request for that one instance returns the original. */
  private static List<String> deletions(String hosts) throws IOException {
    List<String> deletions = new CopyOnWriteArrayList<>();
    try (var server =
        new StubServer(
            request -> {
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
