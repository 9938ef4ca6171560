package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.ConfigFuzzyWatchChangeEvent;
import com.alibaba.nacos.api.config.model.ConfigBasicInfo;
import com.alibaba.nacos.api.config.model.ConfigDetailInfo;
import com.alibaba.nacos.api.model.Page;
import com.alibaba.nacos.api.model.v2.Result;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.AbstractFuzzyWatchEventWatcher;
import com.alibaba.nacos.api.naming.listener.FuzzyWatchChangeEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import com.alibaba.nacos.api.naming.pojo.maintainer.ServiceDetailInfo;
import com.alibaba.nacos.api.naming.pojo.maintainer.ServiceView;
import com.alibaba.nacos.api.selector.NoneSelector;
import com.alibaba.nacos.common.utils.JacksonUtils;
import com.fasterxml.jackson.core.type.TypeReference;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what Nacos 3 added: fuzzy watches, and the v3 API as the client's own classes read it. */
class Nacos3IT {
  private static final MusterClient HTTP = new MusterClient(Tuning.TIMEOUT);

  private static MusterCluster cluster;
  private static MusterProcess node;

  private final List<String> events = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void start(@TempDir Path data) {
    System.setProperty("JM.LOG.PATH", "target/nacos-logs");
    System.setProperty("JM.SNAPSHOT.PATH", "target/nacos-cache/" + data.getFileName());
    cluster = new MusterCluster(1, data, Path.of("target", "muster"));
    // Nothing listens on the ports of the persistent instances, so a probe would fail them.
    cluster.nodes().forEach(each -> each.set("muster.checks.allow", ""));
    node = cluster.start().leader();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void fuzzyWatchesFollowConfigurationsAndServicesThroughARestart() throws Exception {
    send("POST", "cs/config?groupName=pay&dataId=db-1.yaml&content=a:+1");
    send("POST", "ns/service?groupName=pay&serviceName=db-1");
    ConfigService config = NacosFactory.createConfigService(node.uri().getAuthority());
    NamingService naming = NacosFactory.createNamingService(node.uri().getAuthority());
    try {
      Await.until(
          Tuning.TIMEOUT,
          () -> "both clients are connected",
          () -> config.getServerStatus().equals("UP") && naming.getServerStatus().equals("UP"));
      var configs =
          config.fuzzyWatchWithGroupKeys(
              "db-*",
              "pay",
              new com.alibaba.nacos.api.config.listener.AbstractFuzzyWatchEventWatcher() {
                @Override
                public void onEvent(ConfigFuzzyWatchChangeEvent event) {
                  events.add(event.getChangedType() + " " + event.getDataId());
                }
              });
      var services =
          naming.fuzzyWatchWithServiceKeys(
              "db-*",
              "p*",
              new AbstractFuzzyWatchEventWatcher() {
                @Override
                public void onEvent(FuzzyWatchChangeEvent event) {
                  events.add(event.getChangeType() + " " + event.getServiceName());
                }
              });
      assertEquals(Set.of("db-1.yaml+pay+public"), configs.get(1, TimeUnit.MINUTES));
      assertEquals(List.of("public@@pay@@db-1"), services.get(1, TimeUnit.MINUTES).getData());
      awaitEvents("ADD_CONFIG db-1.yaml", "ADD_SERVICE db-1");

      for (String name : List.of("other", "db-2")) {
        assertTrue(config.publishConfig(name + ".yaml", "pay", "a: 2"));
        send("POST", "ns/service?groupName=pay&serviceName=" + name);
      }
      awaitEvents("ADD_CONFIG db-2.yaml", "ADD_SERVICE db-2");

      node.kill();
      cluster.start();
      send("DELETE", "cs/config?groupName=pay&dataId=db-1.yaml");
      send("DELETE", "ns/service?groupName=pay&serviceName=db-1");
      awaitEvents("DELETE_CONFIG db-1.yaml", "DELETE_SERVICE db-1");
    } finally {
      config.shutDown();
      naming.shutDown();
    }
  }

  @Test
  void anOperatorManagesServicesAndInstances() throws IOException {
    JacksonUtils.registerSubtype(NoneSelector.class, "none");
    String cart = "?namespaceId=ops&groupName=shop&serviceName=cart";
    send("POST", "ns/service?namespaceId=ops&serviceName=empty");
    send("POST", "ns/service" + cart);
    send("PUT", "ns/service" + cart + "&protectThreshold=0.5&metadata=team%3Dshop");
    send("POST", "ns/instance" + cart + "&ip=127.0.0.1&port=1&ephemeral=false&enabled=false");
    send("POST", "ns/instance" + cart + "&ip=127.0.0.1&port=2&ephemeral=false&healthy=false");

    ServiceDetailInfo detail =
        get("ns/service" + cart, new TypeReference<Result<ServiceDetailInfo>>() {});
    assertEquals("ops", detail.getNamespaceId());
    assertEquals(0.5f, detail.getProtectThreshold());
    assertEquals(Map.of("team", "shop"), detail.getMetadata());
    assertFalse(detail.isEphemeral());

    var pageOfViews = new TypeReference<Result<Page<ServiceView>>>() {};
    String list = "ns/service/list?namespaceId=ops";
    assertEquals(2, get(list + "&pageSize=1", pageOfViews).getPagesAvailable());
    assertEquals(
        List.of("cart 1/2 true"),
        get(list + "&ignoreEmptyService=true", pageOfViews).getPageItems().stream()
            .map(view ->
                "%s %d/%d %s"
                    .formatted(
                        view.getName(),
                        view.getHealthyInstanceCount(),
                        view.getIpCount(),
                        view.getTriggerFlag()))
            .toList());
    var details =
        get(
            list + "&withInstances=true&serviceNameParam=car",
            new TypeReference<Result<Page<ServiceDetailInfo>>>() {});
    assertEquals(
        List.of(1, 2),
        ports(details.getPageItems().get(0).getClusterMap().get("DEFAULT").getHosts()));

    var instances = new TypeReference<Result<List<Instance>>>() {};
    assertEquals(List.of(1, 2), ports(get("ns/instance/list" + cart, instances)));
    assertEquals(
        List.of(1), ports(get("ns/instance/list" + cart + "&healthyOnly=true", instances)));
  }

  @Test
  void anOperatorReadsAndSearchesConfigurations() throws IOException {
    String id = "?namespaceId=ops&groupName=shop&dataId=";
    send("POST", "cs/config" + id + "a.json&content=1&type=json&appName=cart&desc=Limits");
    send("POST", "cs/config" + id + "b.yaml&content=b:+2&type=yaml");

    ConfigDetailInfo detail =
        get("cs/config" + id + "a.json", new TypeReference<Result<ConfigDetailInfo>>() {});
    assertEquals(
        List.of("ops", "cart", "Limits", "1"),
        List.of(
            detail.getNamespaceId(), detail.getAppName(), detail.getDesc(), detail.getContent()));
    var found =
        get(
            "cs/config/list" + id + "*&type=yaml,xml",
            new TypeReference<Result<Page<ConfigBasicInfo>>>() {});
    assertEquals(
        List.of("ops b.yaml"),
        found.getPageItems().stream()
            .map(each -> each.getNamespaceId() + " " + each.getDataId())
            .toList());
  }

  /** Waits for exactly these events, in any order, and forgets them. */
  private void awaitEvents(String... sorted) {
    Await.until(
        Tuning.TIMEOUT,
        () -> List.of(sorted) + ", but got " + events,
        () -> events.stream().sorted().toList().equals(List.of(sorted)));
    events.clear();
  }

  private static List<Integer> ports(List<Instance> instances) {
    return instances.stream().map(Instance::getPort).toList();
  }

  private static <T> T get(String path, TypeReference<Result<T>> type) throws IOException {
    return JacksonUtils.toObj(send("GET", path), type).getData();
  }

  private static String send(String method, String path) throws IOException {
    return HTTP.send(node.uri(), method, "/nacos/v3/admin/" + path, "").expect(200).text();
  }
}
