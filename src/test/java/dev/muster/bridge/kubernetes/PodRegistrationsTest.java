package dev.muster.bridge.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeFixture;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.BridgeStatus;
import dev.muster.bridge.engine.KubernetesSettings;
import dev.muster.bridge.engine.RemotePlatform;
import dev.muster.bridge.engine.RemotePlatform.Reconciled;
import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.engine.SyncContext;
import dev.muster.config.application.FilledObjects;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.config.secret.TextCipher;
import dev.muster.discovery.catalog.Nodes;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.discovery.instance.Port;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.outbound.RemoteServer;
import dev.muster.outbound.StubServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the bridge's passes over lists of pods, with an in-memory store. */
class PodRegistrationsTest extends BridgeFixture {
  private static final InstanceKey CART = key("cart-1");
  private static final String OLD = pod("cart-1", "old", "10.0.0.1");
  private static final String TERMINATING = OLD.replace("'uid'", "'deletionTimestamp':'now','uid'");
  private static final String UNREADY = OLD.replace("'True'", "'False'");
  private static final String SUCCESSOR = pod("cart-2", "new", "10.0.0.1");

  private volatile String pods = OLD;
  private volatile String slices = "";
  private volatile String services = "";
  private volatile String configMaps = "";
  private StubServer api;

  private static String pod(String name, String uid, String address) {
    return ("{'metadata':{'name':'%s','uid':'%s'},'spec':{},'status':{'podIPs':[{'ip':'%s'}],"
            + "'conditions':[{'type':'Ready','status':'True'}]}}")
        .formatted(name, uid, address);
  }

  private static String slice(String address, String ports) {
    return ("{'metadata':{'name':'%s','labels':{'kubernetes.io/service-name':'cart'}},'ports':[%s],"
            + "'endpoints':[{'addresses':['%1$s'],'zone':'z1','targetRef':{'name':'cart-1','uid':'old'}}]}")
        .formatted(address, ports);
  }

  @BeforeEach
  void startBridge() throws IOException {
    api =
        new StubServer(request ->
            "{'metadata':{'resourceVersion':'1'},'items':[%s]}"
                .formatted(
                    request.contains("/pods")
                        ? pods
                        : request.contains("/services")
                            ? services
                            : request.contains("/configmaps") ? configMaps : slices));
    var configs = new EffectiveConfigs(new Secrets(TestMasterKeys.of("a")));
    RemoteServer server = RemoteServer.withToken(api.http, api.url(), "");
    connector =
        (state, bridge, target) ->
            withoutWatches(
                new KubernetesRemote(
                    () -> server,
                    target.settings(),
                    configs,
                    TextCipher.NONE,
                    entry -> {},
                    () -> elapsedMillis));
    elect();
    select("*", "");
  }

  private void select(String services, String labelSelector) {
    put(
        new BridgeSettings(
            BridgeSettings.Type.KUBERNETES,
            api.url(),
            BridgeSettings.Direction.IMPORT,
            List.of(services),
            300,
            "",
            "shop",
            "",
            null,
            "",
            new KubernetesSettings(labelSelector, !configMaps.isEmpty(), false, List.of("*"))));
  }

  /** Makes each pass list again, so that the test needs no thread. */
  private static RemotePlatform withoutWatches(KubernetesRemote remote) {
    return new RemotePlatform() {
      @Override
      public Listing list() {
        return remote.list();
      }

      @Override
      public Reconciled reconcile(SyncContext context, Bridge bridge, Listing listing) {
        return remote.reconcile(context, bridge, listing);
      }
    };
  }

  @AfterEach
  void stopServer() {
    api.close();
  }

  private void show(String... objects) {
    pods = String.join(",", objects);
    passes(2);
    assertEquals(BridgeStatus.Phase.SYNCED, phase());
  }

  private boolean receivesTraffic(InstanceKey key) {
    return node(key) != null && Nodes.getsTraffic(node(key));
  }

  private void registerAndBind(Instance instance) {
    register(CART, instance);
    show(pods);
    assertTrue(receivesTraffic(CART));
  }

  @Test
  void theCheckForHarmLearnsWhichConfigurationsAreFilled() {
    configMaps =
        "{'metadata':{'name':'cart','uid':'1','labels':{'muster.dev/application':'cart'},"
            + "'annotations':{'muster.dev/profiles':'prod'}}}";
    select("*", "");
    passes(2);
    assertEquals(
        List.of("cart[prod]"),
        FilledObjects.in(store.local(), NS).stream().map(at -> at.app() + at.profiles()).toList());

    configMaps = "";
    passes(2);
    assertEquals(Set.of(), FilledObjects.in(store.local(), NS));
  }

  @Test
  void aTerminatingPodStaysOutOfTrafficWhenItRegistersAgain() {
    registerAndBind(A);
    show(TERMINATING);
    assertFalse(receivesTraffic(CART));

    register(CART, A.withMetadata("changed", "yes"));
    assertFalse(receivesTraffic(CART));
  }

  @Test
  void anUnreadyPodGetsNoTrafficUnlessItsServicePublishesIt() {
    registerAndBind(A);
    show(UNREADY);
    register(CART, A.withMetadata("changed", "yes"));
    assertFalse(receivesTraffic(CART));
    show(OLD);
    assertTrue(receivesTraffic(CART));

    services = "{'metadata':{'name':'cart'},'spec':{'publishNotReadyAddresses':true}}";
    show(UNREADY);
    assertTrue(receivesTraffic(CART));
  }

  @Test
  void thePortsDoNotChangeWhileTheServicesFail() {
    slices = slice("10.0.0.1", "{'name':'metrics','port':9090},{'name':'grpc','port':9000}");
    services = "{'metadata':{'name':'cart'},'spec':{'ports':[{'name':'grpc'},{'name':'metrics'}]}}";
    show(OLD);
    api.status = request -> request.contains("/services") ? 500 : 200;
    for (int leader = 0; leader < 2; leader++) {
      passes(2);
      assertEquals(BridgeStatus.Phase.FAILING, phase());
      assertEquals(9000, StoredInstance.of(node(CART)).instance().port());
      elect();
    }
  }

  @Test
  void aNewLeaderRemovesThePodsThatWereDeletedBeforeItsElection() {
    registerAndBind(A);
    register(key("outside"), B);
    elect();
    show();
    assertEquals(Set.of("cart/outside"), instances(NS).keySet());
    assertTrue(receivesTraffic(key("outside")));
  }

  @Test
  void aPodThatReusesAnAddressGetsOnlyItsOwnTraffic() {
    registerAndBind(A);
    register(key("cart-2"), A);
    show(TERMINATING, SUCCESSOR);
    assertEquals(Set.of("cart/cart-2"), instances(NS).keySet());
    assertTrue(receivesTraffic(key("cart-2")));
  }

  @Test
  void aDeletedPodThatRegistersAgainStaysOutOfTraffic() {
    registerAndBind(A);
    show();
    register(CART, A);
    show();
    assertTrue(InstanceStatus.isInMaintenance(node(CART)));

    show(SUCCESSOR);
    assertEquals(Set.of(), instances(NS).keySet());

    registerAndBind(A);
  }

  @Test
  void anInstanceThatMovesToAnotherAddressReturnsToTraffic() {
    registerAndBind(A);
    show(TERMINATING);
    register(CART, B);
    show();
    assertTrue(receivesTraffic(CART));
  }

  @Test
  void aPodIsFoundByItsHostNameInItsOwnNamespaceOnly() {
    pods = OLD.replace("'spec':{}", "'spec':{'subdomain':'cart'}");
    register(key("other"), Instance.of("cart-1.cart.pay.svc.cluster.local", 80));
    registerAndBind(Instance.of("cart-1.cart.shop.svc.cluster.local", 80));
    show();
    assertEquals(Set.of("cart/other"), instances(NS).keySet());
  }

  @Test
  void aPodInTheHostsNetworkOwnsOnlyItsDeclaredPorts() {
    pods =
        OLD.replace(
            "'spec':{}",
            "'spec':{'hostNetwork':true,'containers':[{'ports':[{'containerPort':8080}]}]}");
    register(key("node"), Instance.of(A.address(), 9100));
    registerAndBind(A);
    show();
    assertEquals(Set.of("cart/node"), instances(NS).keySet());
  }

  @Test
  void aPodIsListedOnceWhateverItsAddressFamiliesAndItsRegisteredPort() {
    String ports =
        "{'name':'admin','port':9090},{'name':'http','port':80,'appProtocol':'kubernetes.io/h2c'}";
    slices = slice("fd00::1", ports) + "," + slice("10.0.0.1", ports);
    show(OLD);
    assertEquals(List.of("cart/cart-1"), copyNames());
    Instance copy = StoredInstance.of(node(CART)).instance();
    assertEquals("10.0.0.1:80 z1", OriginMark.endpoint(copy) + " " + copy.zone());
    assertEquals(
        List.of(new Port("admin", 9090, "tcp"), new Port("http", 80, "h2c")), copy.ports());

    register(key("own-id"), A);
    show(OLD);
    assertEquals(Set.of("cart/own-id"), instances(NS).keySet());

    long revision = store.local().revision();
    passes(60);
    assertEquals(revision, store.local().revision());
  }

  @Test
  void anEndpointLeavesWithItsPodBeforeItsSliceChanges() {
    slices = slice("10.0.0.1", "{'name':'a-name-that-is-too-long','port':80}");
    pods = OLD;
    passes(2);
    assertEquals(BridgeStatus.Phase.INCOMPLETE, phase());
    assertTrue(receivesTraffic(CART));
    assertEquals("port a-name-that-is-too-long", bridge().status().problems().get(0).id());

    pods = TERMINATING;
    passes(2);
    assertEquals(BridgeStatus.Phase.INCOMPLETE, phase());
    assertEquals(List.of(), copyNames());
  }

  private void assertOutlivesThePods(Instance instance) {
    registerAndBind(instance);
    show();
    assertTrue(receivesTraffic(CART));
  }

  @ParameterizedTest
  @ValueSource(strings = {"pay-1.example", "pay-1", "10.0.0.9"})
  void aPodDoesNotOwnTheMachineThatItIsNamedAfter(String name) {
    pods = "{'metadata':{'name':'%s','uid':'pending'}}".formatted(name);
    assertOutlivesThePods(Instance.of(name, 80));
    pods = pod(name, "running", "10.0.0.1");
    assertOutlivesThePods(Instance.of(name, 80));
  }

  @ParameterizedTest
  @ValueSource(strings = {"pay-1.example", "pay-1.example.shop"})
  void aSubdomainDoesNotClaimANameOutsideTheCluster(String name) {
    pods = OLD.replace("'spec':{}", "'spec':{'hostname':'pay-1','subdomain':'example'}");
    assertOutlivesThePods(Instance.of(name, 80));
  }

  @Test
  void aPendingPodOwnsNoPortOfItsNode() {
    pods =
        OLD.replace("'podIPs'", "'phase':'Pending','podIPs'")
            .replace(
                "'spec':{}",
                "'spec':{'hostNetwork':true,'containers':[{'ports':[{'containerPort':8080}]}]}");
    assertOutlivesThePods(A);
  }

  @Test
  void aShortHostNameCountsTogetherWithThePodsAddress() {
    registerAndBind(Instance.of("cart-1", 80).withMetadata("eureka.ipAddr", "10.0.0.1"));
    show();
    assertNull(node(CART));
  }

  @Test
  void anInstanceWithoutALeaseIsLeftAlone() {
    registry.register(CART, new Registration(A, new Presence.Persistent())).join();
    pods = UNREADY;
    passes(2);
    assertEquals(CART.id(), bridge().status().problems().get(0).id());
    show(TERMINATING);
    show();
    assertTrue(receivesTraffic(CART));
  }

  @Test
  void anUnselectedServiceIsLeftAlone() {
    select("pay", "");
    assertOutlivesThePods(A);
  }

  @Test
  void aLabelSelectorCoversOnlyThePodsOfItsServices() {
    select("*", "team=shop");
    assertOutlivesThePods(A);

    slices = slice("10.0.0.1", "{'port':80}");
    show(OLD);
    slices = "";
    elect();
    show(OLD);
    show(TERMINATING);
    assertFalse(receivesTraffic(CART));
  }

  @Test
  void deletingTheBridgeReturnsItsInstancesToTraffic() {
    registerAndBind(A);
    show(TERMINATING);
    bridges.delete(BRIDGE, false).join();
    passes(2);
    assertNull(bridge());
    assertTrue(receivesTraffic(CART));
  }

  @Test
  void narrowingTheBridgeReturnsItsInstancesToTrafficDuringAnOutage() {
    registerAndBind(A);
    show(TERMINATING);
    pods = "not JSON";
    select("pay", "");
    assertTrue(receivesTraffic(CART));
  }

  @Test
  void aProcessThatOutlivesADeletedPodReturnsToTraffic() {
    registerAndBind(A);
    show();
    register(CART, A);
    show();
    elapsedMillis += Duration.ofMinutes(10).toMillis();
    show();
    assertTrue(receivesTraffic(CART));
  }
}
