package dev.muster.bridge.engine;

import static dev.muster.bridge.engine.BridgeFixture.NS;
import static dev.muster.bridge.engine.BridgeFixture.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.bridge.engine.BridgeStatus.Phase;
import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.remote.ListingBuilder;
import dev.muster.compat.zookeeper.model.CuratorInstances;
import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.Nodes;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.ServiceSettingsStore;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.InstanceStatus.ProtectionScope;
import dev.muster.discovery.registration.Requester;
import dev.muster.outbound.RemoteException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.session.Sessions;
import java.net.URL;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Joins three in-memory regions, named a, b and c, whose instances are at 10.1, 10.2 and 10.3. */
class RegionsTest {
  private static final int SILENT_PASSES = 12;
  private static final String A1 = "10.1.0.1";
  private static final String B1 = "10.2.0.1";
  private static final String C1 = "10.3.0.1";

  private final Region a = new Region("a");
  private final Region b = new Region("b");
  private final Region c = new Region("c");
  private final List<Region> regions = List.of(a, b, c);

  /** The bridges whose requests fail, such as "ab" for the one from a to b. */
  private final Set<String> cut = new HashSet<>();

  private final List<RegionExport> exports = new ArrayList<>();
  private int retainSeconds = BridgeSettings.Type.MUSTER.defaultRetainSeconds();

  private final class Region extends BridgeFixture {
    final String name;
    final Sessions sessions = new Sessions(store, heartbeats);
    final RegionImporter importer = new RegionImporter(store, sessions, InstanceLimits.DEFAULT);

    Region(String name) {
      this.name = name;
    }

    @Override
    RemoteRegistry client(String url) {
      if (url.equals(URL)) {
        return remote;
      }
      Region target = region(url.charAt(url.length() - 1));
      return new Link(name + target.name, target);
    }

    void add(String id, String address) {
      register(key(id), Instance.of(address, 80));
    }

    void setHealth(String id, Health health) {
      changeStatus(
          key(id), status -> status.withComponentHealth(InstanceStatus.HEARTBEAT, health, "", 0));
    }

    void drain(String id, boolean isDrained) {
      changeStatus(key(id), status -> status.withDraining(isDrained ? 1L : null));
    }

    /** Marks an instance as the leader does when its lease expires in a mass failure. */
    void keep(String id) {
      setHealth(id, Health.CRITICAL);
      changeStatus(key(id), status -> status.withProtection(ProtectionScope.SERVICE));
    }

    void failOverBelow(int count) {
      new ServiceSettingsStore(store)
          .update(
              NS,
              "cart",
              null,
              old ->
                  new ServiceSettings(
                      "",
                      "",
                      old.metadata(),
                      1,
                      old.protectionMaxMillis(),
                      List.of(),
                      count,
                      false))
          .join();
    }

    Node cart() {
      return store.local().tree().find(InstanceKey.servicePath(NS, "cart"));
    }

    List<String> all() {
      return addresses(Failover.ALL, false);
    }

    /** Returns the addresses to which consumers send traffic. */
    List<String> routed() {
      return addresses(Failover.of(cart()), true);
    }

    List<String> addresses(Failover included, boolean inTraffic) {
      return (cart() == null ? Map.<String, Node>of() : included.instances(cart()))
          .values().stream()
              .filter(node -> !inTraffic || Nodes.getsTraffic(node))
              .map(StoredInstance::scanAddress)
              .sorted()
              .toList();
    }

    /** Ends the lease of another region's bridge, as the leader does when it is not renewed. */
    void expire(Bridge exporter) {
      store.local().sessions().values().stream()
          .filter(session -> session.owner().endsWith(exporter.definition().id()))
          .forEach(session -> sessions.end(session.id()).join());
    }
  }

  private final class Link implements RemoteRegion {
    private final String name;
    private final Region target;

    Link(String name, Region target) {
      this.name = name;
      this.target = target;
    }

    private void connect() {
      if (cut.contains(name)) {
        throw new RemoteException("No response");
      }
    }

    @Override
    public Listing list() {
      connect();
      ServiceSettings settings = ServiceSettings.of(target.cart());
      var listing = new ListingBuilder();
      target
          .instances(NS)
          .forEach((name, node) -> {
            String[] names = name.split("/", 2);
            listing.add(
                names[0],
                names[1],
                RegionInstance.of(names[0], settings, names[1], node)::toRemote);
          });
      return listing.build();
    }

    @Override
    public RegionExport.Exported export(RegionExport export) {
      connect();
      exports.add(export);
      return target.importer.write(NS, export);
    }

    @Override
    public Set<String> bridgeIds() {
      return Bridge.list(target.store.local(), NS).stream()
          .map(bridge -> bridge.definition().id())
          .collect(Collectors.toSet());
    }
  }

  @BeforeEach
  void registerOneInstanceEach() {
    regions.forEach(Region::createNamespace);
    a.add("1", A1);
    b.add("1", B1);
    c.add("1", C1);
  }

  @AfterEach
  void close() {
    regions.forEach(Region::closeStore);
  }

  private Region region(char name) {
    return regions.get(name - 'a');
  }

  private Bridge bridge(String link) {
    return Bridge.find(region(link.charAt(0)).store.local(), NS, link);
  }

  private void join(String... links) {
    for (String link : links) {
      var settings =
          BridgeFixture.retaining(
              BridgeSettings.of(BridgeSettings.Type.MUSTER, "http://" + link.charAt(1)),
              retainSeconds);
      region(link.charAt(0)).bridges.put(new BridgeKey(NS, link), settings, null).join();
    }
    passes(3);
  }

  private void passes(int count) {
    for (int i = 0; i < count; i++) {
      regions.forEach(Region::pass);
    }
  }

  private void silence(String link) {
    cut.add(link);
    region(link.charAt(1)).expire(bridge(link));
    passes(SILENT_PASSES);
  }

  @Test
  void consumersFailOverOnlyWhileTooFewOwnInstancesPass() {
    join("ab");
    assertEquals(List.of(A1), a.routed());
    assertEquals(List.of(B1), b.routed());
    b.setHealth("1", Health.CRITICAL);
    assertEquals(List.of(A1), b.routed(), "without waiting for a pass");
    b.setHealth("1", Health.WARNING);
    assertEquals(List.of(A1, B1), b.routed(), "some consumers ask for passing instances only");
    b.setHealth("1", Health.PASSING);
    b.register(key("1"), Instance.of(B1, 80).withWeight(0));
    assertTrue(b.routed().contains(A1));
    b.failOverBelow(0);
    assertFalse(b.routed().contains(A1));
    b.add("1", B1);
    b.failOverBelow(2);
    assertEquals(List.of(A1, B1), b.routed());
    b.add("2", "10.2.0.2");
    assertEquals(List.of(B1, "10.2.0.2"), b.routed());
  }

  @ParameterizedTest
  @ValueSource(strings = {"ab", "ba"})
  void silentRegionIsTheLastResortUntilItsRetentionEnds(String link) {
    retainSeconds = 300;
    join(link, "ac");
    a.failOverBelow(2);
    assertEquals(List.of(A1, B1, C1), a.routed());
    silence(link);
    assertEquals(List.of(A1, C1), a.routed());
    a.drain("1", true);
    assertEquals(List.of(C1), a.routed());
    c.drain("1", true);
    passes(1);
    assertEquals(List.of(B1), a.routed());

    cut.clear();
    a.drain("1", false);
    passes(3);
    assertEquals(List.of(A1, B1), a.routed());

    silence(link);
    passes(retainSeconds - 2 * SILENT_PASSES);
    assertEquals(List.of(A1, B1, C1), a.all());
    passes(2 * SILENT_PASSES);
    assertEquals(List.of(A1, C1), a.all());
    assertEquals(List.of(B1), b.all());
    Region target = region(link.charAt(1));
    assertNull(
        target.store.local().tree().find(RegionLeases.path(NS, bridge(link).definition().id())));
  }

  @Test
  void silentRegionStaysByDefaultAndForADayWithoutAnOwnBridge() {
    join("ab");
    silence("ab");
    passes(1_000);
    assertTrue(Copies.isUnreachable(a.node(BridgeFixture.key("1@" + B1 + ":80"))));
    assertEquals(List.of(A1, B1), b.all());
    assertEquals(List.of(B1), b.routed());
    regions.forEach(region -> region.elapsedMillis += Duration.ofDays(1).toMillis());
    passes(2);
    assertEquals(List.of(A1, B1), a.all());
    assertEquals(List.of(B1), b.all());
  }

  @Test
  void newLeaderKeepsASilentRegionUnreachable() {
    join("ab");
    silence("ab");
    a.elect();
    for (int i = 0; i < SILENT_PASSES; i++) {
      a.pass();
      assertEquals(List.of(A1), a.addresses(Failover.REACHABLE, false));
    }
  }

  @Test
  void chainCopiesOnlyBetweenNeighbors() {
    join("ab", "cb");
    assertEquals(List.of(A1, B1), a.all());
    assertEquals(List.of(A1, B1, C1), b.all());
    assertEquals(List.of(B1, C1), c.all());
  }

  /** Regions reuse each other's ids, and their passes and cuts interleave at random. */
  @ParameterizedTest
  @ValueSource(strings = {"ab bc ca", "ab ba bc cb ac ca"})
  void meshNeverDuplicatesAndConverges(String mesh) {
    String[] links = mesh.split(" ");
    join(links);
    Random random = new Random(49);
    for (int step = 0; step < 600; step++) {
      int index = random.nextInt(3);
      Region region = regions.get(index);
      String id = "" + (1 + random.nextInt(3));
      String link = links[random.nextInt(links.length)];
      boolean isRegistered = Copies.findOriginal(region.store.local(), key(id)) != null;
      switch (isRegistered ? random.nextInt(8) : 0) {
        case 0 -> region.add(id, "10.%d.0.%s".formatted(index + 1, id));
        case 1 -> region.registry.deregister(key(id), Requester.ANYONE).join();
        case 2 -> region.setHealth(id, List.of(Health.values()).get(random.nextInt(3)));
        case 3 -> region.drain(id, random.nextBoolean());
        case 4 -> {
          if (!cut.remove(link)) {
            silence(link);
          }
        }
        default -> region.pass();
      }
      regions.forEach(each -> assertEquals(each.all().stream().distinct().toList(), each.all()));
    }
    cut.clear();
    passes(5);
    for (boolean inTraffic : List.of(false, true)) {
      List<String> originals =
          regions.stream()
              .flatMap(each -> each.addresses(Failover.OWN, inTraffic).stream())
              .toList();
      regions.forEach(
          each -> assertEquals(originals, each.addresses(Failover.REACHABLE, inTraffic)));
    }
    List<Long> revisions = regions.stream().map(each -> each.store.local().revision()).toList();
    exports.clear();
    passes(20);
    assertEquals(revisions, regions.stream().map(each -> each.store.local().revision()).toList());
    assertTrue(exports.stream().allMatch(each -> each.put().isEmpty() && each.remove().isEmpty()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ab", "ba"})
  void oneOfTwoBridgesTakesOverFromTheOther(String broken) {
    join("ab", "ba");
    silence(broken);
    passes(1);
    a.drain("1", true);
    b.drain("1", true);
    passes(1);
    for (Region region : List.of(a, b)) {
      assertEquals(List.of(A1, B1), region.addresses(Failover.REACHABLE, false));
      assertEquals(List.of(), region.routed());
    }
  }

  @Test
  void drainOfACopyOutlastsTheDrainOfItsOriginal() {
    b.add("2", "10.2.0.2");
    join("ab");
    a.drain("2", true);
    for (boolean isDrained : List.of(true, false)) {
      b.drain("1", isDrained);
      b.drain("2", isDrained);
      passes(1);
      assertTrue(Nodes.isDrained(a.node(key("2"))));
      assertEquals(isDrained, Nodes.isDrained(a.node(key("1@" + B1 + ":80"))));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ab", "ba"})
  void aProcessThatMovesLeavesNoProtectedRegistrationBehind(String link) {
    for (Region region : List.of(a, b)) {
      region.add("moved", "10.9.0.1");
      region.add("cut-off", "10.9.0.2");
      region.keep("cut-off");
    }
    join(link);
    a.keep("1");
    a.keep("moved");
    passes(2);
    assertEquals(List.of(A1, "10.9.0.2"), a.addresses(Failover.OWN, true));
    assertEquals(List.of(B1, "10.9.0.1", "10.9.0.2"), b.addresses(Failover.OWN, true));
    assertEquals(List.of(A1, B1, "10.9.0.1", "10.9.0.2"), a.addresses(Failover.REACHABLE, true));

    b.registry.deregister(key("moved"), Requester.ANYONE).join();
    passes(2);
    for (Region region : List.of(a, b)) {
      assertEquals(List.of(A1, B1, "10.9.0.2"), region.all());
    }
  }

  @Test
  void registrationReplacesAnExportedCopyWithItsId() {
    a.add("2", "10.1.0.2");
    join("ab");
    b.add("2", "10.2.0.2");
    passes(1);
    assertEquals(List.of(A1, "10.1.0.2", B1, "10.2.0.2"), b.all());
  }

  @ParameterizedTest
  @ValueSource(strings = {"ab", "ba"})
  void podsAreCopiedButInstancesOfOtherRegistriesAreNot(String link) {
    a.remote.register("cart", "pod", Instance.of("10.1.0.2", 80), Health.PASSING);
    for (var type : List.of(BridgeSettings.Type.KUBERNETES, BridgeSettings.Type.CONSUL)) {
      a.put(BridgeSettings.of(type, BridgeFixture.URL));
      join(link);
      assertEquals(List.of(A1, "10.1.0.2"), a.addresses(Failover.OWN, true));
      assertEquals(type == BridgeSettings.Type.KUBERNETES, b.all().contains("10.1.0.2"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ab", "ba"})
  void curatorPayloadIsCopiedAndListedOnlyAfterAFailover(String link) {
    join(link);
    for (String nested : List.of("[1]", "[2]")) {
      String json = registerPayload("10.1.0.2", nested);
      passes(2);
      assertEquals(json, StoredInstance.of(b.node(key("2"))).originalPayload());
    }
    Path cart = InstanceKey.servicePath(NS, "cart");
    assertFalse(
        CuratorInstances.render(b.store.local(), cart, b.cart()).children().containsKey("2"));
    b.drain("1", true);
    assertTrue(
        CuratorInstances.render(b.store.local(), cart, b.cart()).children().containsKey("2"));

    registerPayload("192.0.2.1", "[2]");
    passes(2);
    assertNull(b.node(key("2")));
    assertEquals(Phase.INCOMPLETE, Phase.of(region(link.charAt(0)).store.local(), bridge(link)));
  }

  /** Stores an instance at 10.1.0.2 in region a, and returns its Curator JSON. */
  private String registerPayload(String address, String nested) {
    String json =
        "{\"address\":\"%s\",\"port\":80,\"payload\":{\"list\":%s}}".formatted(address, nested);
    Bytes data = StoredInstance.encode(Instance.of("10.1.0.2", 80), null, List.of(), json);
    a.write(new Change.Put(key("2").path(), data, a.node(key("1")).attributes()));
    return json;
  }

  @Test
  void exportsOnlyWhatChanged() {
    for (int i = 0; i < 3_000; i++) {
      a.register(new InstanceKey(NS, "s" + i / 3, "i" + i), Instance.of("10.1.1.1", 1 + i));
    }
    var settings = BridgeSettings.of(BridgeSettings.Type.MUSTER, "http://b");
    a.bridges.put(new BridgeKey(NS, "ab"), settings, null).join();
    a.pass();
    assertEquals(
        Phase.STARTING, Phase.of(a.store.local(), bridge("ab")), "one request is not enough");
    passes(4);
    assertEquals(3_001, bridge("ab").status().exported());
    exports.clear();
    a.drain("1", true);
    a.leader.tick(a.elapsedMillis); // A change does not wait for the interval.
    assertEquals(List.of(1), exports.stream().map(export -> export.put().size()).toList());
  }

  @Test
  void reportsACopyThatTheOtherRegionRejects() {
    Node namespace = NamespaceNodes.find(b.store.local(), NS);
    b.write(
        new Change.SetAttributes(
            NamespaceNodes.path(NS),
            namespace.attributes().plus(NamespaceNodes.INSTANCES_MAX, "1")));
    join("ab");
    assertEquals(1, bridge("ab").status().problemsTotal());
    assertEquals(0, bridge("ab").status().exported());
    assertEquals(1, exports.size(), "the put is not repeated in every pass");
  }

  @Test
  void bridgeToItsOwnClusterFails() {
    join("aa");
    assertEquals(Phase.FAILING, Phase.of(a.store.local(), bridge("aa")));
    assertEquals(List.of(), exports);
  }
}
