package dev.muster.bridge.nacos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.outbound.StubServer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Tests the removal of a copy after an instance has registered at its address and port. */
class NacosRemoteTest {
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

  /** Removes the first listed host, while a request for that one instance returns the original. */
  private static List<String> deletions(String hosts) throws IOException {
    String catalog =
        "[{'groupName':'DEFAULT_GROUP','serviceName':'cart','clusterMap':{'DEFAULT':{'hosts':[%s]}}}]"
            .formatted(hosts);
    List<String> deletions = new CopyOnWriteArrayList<>();
    try (var server =
        new StubServer(
            request -> {
              if (request.startsWith("DELETE")) {
                deletions.add(request.substring(request.lastIndexOf('&') + 1));
              }
              return request.contains("/catalog/") ? catalog : ORIGINAL;
            })) {
      RemoteRegistry nacos =
          new NacosClients(server.http)
              .registry(BridgeSettings.of(BridgeSettings.Type.NACOS, server.url()), "");
      RemoteInstance copy = nacos.list().instances().get(0);
      nacos.remove(copy);
    }
    return deletions;
  }
}
