package dev.muster.discovery.instance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.protection.LeaseFixture;
import dev.muster.discovery.registration.CheckEncryption;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.session.Sessions;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class InstanceLimitsTest extends LeaseFixture {
  private static final InstanceKey KEY = new InstanceKey("default", SERVICE, "i1");

  private final MemoryHeartbeats heartbeats = new MemoryHeartbeats();
  private final InstanceRegistry registry =
      new InstanceRegistry(
          store,
          new Sessions(store, heartbeats),
          heartbeats,
          AddressPolicy.NONE,
          new InstanceLimits(300, 70, 10_000),
          CheckEncryption.NONE,
          () -> wallClockMillis);

  static Stream<Arguments> extended() {
    Instance plain = Instance.of("host", 80);
    return Stream.of(
        Arguments.of(KEY, Instance.of("host", 0)),
        Arguments.of(new InstanceKey("default", "s".repeat(256), "i1"), plain),
        Arguments.of(new InstanceKey("default", SERVICE, "i".repeat(256)), plain),
        Arguments.of(KEY, withMetadata(65, "k", "v")),
        Arguments.of(KEY, withMetadata(1, "k".repeat(128), "v")),
        Arguments.of(KEY, withMetadata(1, "k", "v".repeat(1_025))),
        Arguments.of(KEY, withMetadata(9, "k", "v".repeat(1_000))),
        Arguments.of(KEY, withMetadata(1, "k", "two\nlines")));
  }

  @ParameterizedTest
  @MethodSource("extended")
  void storesWhatOtherRegistriesAccept(InstanceKey key, Instance instance) {
    register(key, instance);
    assertEquals(instance, StoredInstance.of(store.local().tree().find(key.path())).instance());
  }

  @Test
  void appliesTheConfiguredLimits() {
    assertEquals(
        List.of("instance.metadata", "instance.metadata.bytes", "instance.name"),
        Stream.of(
                failure(KEY, withMetadata(71, "k", "v")),
                failure(KEY, withMetadata(1, "k", "v".repeat(10_000))),
                failure(
                    new InstanceKey("default", SERVICE, "i".repeat(301)), Instance.of("host", 80)))
            .map(failure -> assertInstanceOf(LimitExceededException.class, failure).limit())
            .toList());
  }

  @ParameterizedTest
  @CsvSource({
    "cart, cart",
    "Outer$Inner$de, Outer$Inner$de",
    "my app, my$20app",
    "a/$b, a$2f$24b",
    "_x, 0$$_x",
    "é😀, 0$$$c3$a9$f0$9f$98$80"
  })
  void escapesForeignNamesReversibly(String name, String stored) {
    assertEquals(stored, ForeignNames.escape(name));
    assertEquals(name, ForeignNames.unescape(stored));
    assertTrue(DiscoveryLimits.isName(stored));
  }

  private void register(InstanceKey key, Instance instance) {
    registry.register(key, new Registration(instance, new Presence.Persistent())).join();
  }

  private Throwable failure(InstanceKey key, Instance instance) {
    Throwable thrown = assertThrows(RuntimeException.class, () -> register(key, instance));
    return thrown instanceof CompletionException ? thrown.getCause() : thrown;
  }

  private static Instance withMetadata(int entries, String key, String value) {
    var metadata = new TreeMap<String, String>();
    for (int i = 0; i < entries; i++) {
      metadata.put(key + i, value);
    }
    return new Instance("host", 80, List.of(), 1, null, null, null, new TreeSet<>(), metadata);
  }
}
