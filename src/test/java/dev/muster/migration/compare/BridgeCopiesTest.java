package dev.muster.migration.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BridgeCopiesTest {
  private final Map<String, Map<String, ComparedValue>> old = new TreeMap<>();
  private final Map<String, Map<String, ComparedValue>> muster = new TreeMap<>();

  @Test
  void comparesCopyWithItsOriginalInWhatClientsUse() {
    old.put("web-1", instance("a:80", true, "Meta.team", "Meta.a.b", "Weights.Passing"));
    muster.put("node:web-1", instance("a:80", false, "Meta.muster-origin"));
    BridgeCopies.pair(old, muster);
    assertEquals(Set.of("web-1"), muster.keySet());
    assertEquals(Set.of("Meta.team", "gets traffic"), old.get("web-1").keySet());
    assertEquals(Set.of("gets traffic"), muster.get("web-1").keySet());
    assertEquals("true", old.get("web-1").get("gets traffic").text());
    assertEquals("false", muster.get("web-1").get("gets traffic").text());
  }

  @Test
  void leavesStaleCopiesAndOriginalsOnBothSidesAsTheyAre() {
    old.put("both", instance("a:80", true, "weight"));
    muster.put("both", instance("a:80", true, "weight"));
    old.put("stale", instance("b:80", true, "metadata.muster-origin"));
    BridgeCopies.pair(old, muster);
    assertEquals(Set.of("both"), muster.keySet());
    assertEquals(Set.of("weight"), old.get("both").keySet());
    assertEquals(Set.of("metadata.muster-origin"), old.get("stale").keySet());
  }

  @Test
  void keepsInstancesWithTheSameIdApart() {
    old.put("web", instance("a:80", true));
    old.put("web@b", instance("b:80", true, "metadata.muster-origin"));
    muster.put("web", instance("b:80", true));
    muster.put("web@a", instance("a:80", true, "metadata.muster-origin"));
    BridgeCopies.pair(old, muster);
    assertEquals(2, old.size());
    assertEquals(old.keySet(), muster.keySet());
  }

  @Test
  void ignoresWhatTheBridgeAddsOrIsNotMeantToCopy() {
    old.put(
        "moved",
        instance("a:80", true, "metadata.muster-origin", "metadata.preserved.ip.delete.timeout"));
    old.put("dead", instance("a:80", false));
    muster.put("moved", instance("a:80", true));
    muster.put("drained", instance("b:80", false));
    muster.put("of another bridge", copy("eureka/shop/other/1"));
    muster.put("stale", copy("nacos/shop/old/1"));
    old.put("of another namespace", copy("muster/pay/old/1"));
    old.put("abandoned", copy("muster/shop/gone/1"));

    BridgeCopies.pair(old, muster);

    assertEquals(Set.of("moved", "abandoned"), old.keySet());
    assertEquals(Set.of("moved", "stale"), muster.keySet());
    assertEquals(muster.get("moved").keySet(), old.get("moved").keySet());
  }

  private static Map<String, ComparedValue> copy(String mark) {
    Map<String, ComparedValue> fields =
        new TreeMap<>(Map.of("metadata.muster-origin", ComparedValue.of(mark, false)));
    new BridgeCopies("shop", Set.of("old")).addPairingHints(fields, mark, true);
    return fields;
  }

  private static Map<String, ComparedValue> instance(
      String endpoint, boolean getsTraffic, String... names) {
    Map<String, ComparedValue> fields = new TreeMap<>();
    for (String name : names) {
      fields.put(name, ComparedValue.of("1", false));
    }
    new BridgeCopies("shop", Set.of("old")).addPairingHints(fields, endpoint, getsTraffic);
    return fields;
  }
}
