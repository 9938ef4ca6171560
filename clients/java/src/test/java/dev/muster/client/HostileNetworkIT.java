package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.internal.framework.ManagedInstance;
import dev.muster.client.internal.transport.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the real client, with its default timeouts, through three relays that misbehave. */
@Timeout(180)
class HostileNetworkIT {
  private static final long TTL_MILLIS = 15_000;

  private enum Fault {
    SLOW,
    FROZEN,
    SLOW_THEN_FROZEN,
    IDLE_CLOSED_THEN_FROZEN,
    LATE_WRITES,
    LOST_RESPONSES,
    VANISHED
  }

  private static MusterNode node;
  private static TestCa ca;
  private static SSLContext tls;
  private static Muster observer;
  private static Session rival;
  private static int tests;

  private final String name = "test-" + tests++;
  private final IdleClock clock = new IdleClock();
  private final List<HostileRelay> relays = new ArrayList<>();
  private Muster client;

  @BeforeAll
  static void startNode(@TempDir Path directory) throws Exception {
    node = new MusterNode(directory).start();
    ca = new TestCa(directory.resolve("ca"));
    TestCa.Issued issued = ca.issue("relay");
    tls = new TlsFiles(null, issued.certificate(), issued.key()).load();
    observer = Muster.builder().server(node.uri()).with(new ManualTimer(), new Random(0)).build();
    rival = observer.openSession(Duration.ofHours(1));
  }

  @AfterAll
  static void stopNode() throws Exception {
    observer.close();
    node.close();
  }

  private void connect(boolean usesTls, boolean hasProxy, long seed) throws Exception {
    MusterBuilder builder = Muster.builder();
    if (usesTls) {
      builder.caCertificates(ca.certificate());
    }
    for (int i = 0; i < 3; i++) {
      relays.add(new HostileRelay(node.uri(), clock, usesTls ? tls : null, hasProxy));
      builder.server(relays.get(i).uri());
    }
    client = builder.with(clock.timer, new Random(seed)).build();
  }

  @AfterEach
  void disconnect() throws Exception {
    client.close();
    for (HostileRelay relay : relays) {
      relay.close();
    }
    clock.close();
  }

  @ParameterizedTest
  @CsvSource({"false, false, 1", "false, true, 2", "true, false, 3", "true, true, 4"})
  void keepsItsGuaranteesThroughRandomFaults(boolean usesTls, boolean hasProxy, long offset)
      throws Exception {
    long seed = 4 * Long.getLong("muster.seed", 0) + offset;
    Random random = new Random(seed);
    connect(usesTls, hasProxy, seed);
    Session session = openSession();
    Held held = session.lock(name + "-kept").tryAcquire().orElseThrow();
    List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
    Collections.shuffle(faults, random);
    for (Fault fault : faults) {
      assertDoesNotThrow(() -> workThrough(fault, session, random), fault + " with seed " + seed);
      assertTrue(held.isHeld() && !isFree(name + "-kept"), "the lease survives " + fault);
    }
    checkHolderLearnsOfLoss(session, held);
  }

  private void workThrough(Fault fault, Session session, Random random) throws Exception {
    clock.sleep(random.nextLong(TTL_MILLIS / 3));
    HostileRelay victim = relayInUse();
    inject(fault, victim, random);
    long endMillis = clock.timer.nowMillis() + TTL_MILLIS;
    clock.sleep(random.nextBoolean() ? 0 : random.nextLong(TTL_MILLIS / 2));

    String counter = name + "-" + fault;
    CompletableFuture<List<Long>> possibleCounts = increment(counter);
    session.lock(name).tryAcquire().orElseThrow().release();
    possibleCounts.join();
    clock.sleep(endMillis - clock.timer.nowMillis());
    victim.heal();

    assertTrue(isFree(name), "no lock is held without its holder's knowledge");
    long count = count(counter);
    assertTrue(possibleCounts.join().contains(count), "the write ran " + count + " times");
  }

  private void inject(Fault fault, HostileRelay victim, Random random) throws Exception {
    switch (fault) {
      case SLOW -> victim.latencyMillis = random.nextLong(1_000, 4_000);
      case FROZEN -> victim.freeze();
      case SLOW_THEN_FROZEN -> {
        victim.latencyMillis = 500; // Concurrent writes leave several pooled connections.
        Stream.generate(() -> increment("warm-up"))
            .limit(4)
            .toList()
            .forEach(CompletableFuture::join);
        victim.latencyMillis = 1_200;
        client.createNamespace();
        victim.freeze();
      }
      case IDLE_CLOSED_THEN_FROZEN -> {
        victim.freeze();
        victim.closeIdleConnections();
        clock.sleep(3_000);
      }
      case LATE_WRITES -> victim.delayed = Pattern.compile("/locks/|/counters/");
      case LOST_RESPONSES -> victim.losesResponses = true;
      case VANISHED -> victim.vanish();
    }
  }

  private void checkHolderLearnsOfLoss(Session session, Held held) throws Exception {
    CompletableFuture<MusterException> loss = new CompletableFuture<>();
    session.onLost(loss::complete);
    relays.forEach(HostileRelay::freeze);
    clock.sleep(TTL_MILLIS / 3);
    long renewedMillis =
        relays.stream().mapToLong(relay -> relay.renewedMillis).max().orElseThrow();
    clock.close();
    clock.timer.advance(renewedMillis + TTL_MILLIS - clock.timer.nowMillis());
    Await.until("the holder learns of the loss by the end of its lease", loss::isDone);
    assertFalse(held.isHeld());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLateRequestDoesNotTakeAReleasedLock(boolean hasProxy) throws Exception {
    connect(true, hasProxy, 0);
    Session session = openSession();
    HostileRelay paused = relayInUse();
    paused.freeze();
    session.lock(name).tryAcquire().orElseThrow().release();
    paused.heal();
    assertTrue(session.isAlive());
    assertTrue(isFree(name));
  }

  @Test
  void aLateRequestDoesNotTakeALockThatItsCallerGaveUp() throws Exception {
    connect(true, true, 0);
    Session session = openSession();
    HostileRelay proxy = relayInUse();
    proxy.delayed = Pattern.compile("^PUT .*/locks/");
    assertEquals(Optional.empty(), session.lock(name).acquire(Duration.ofSeconds(3)));
    clock.sleep(TTL_MILLIS / 2);
    proxy.heal();
    assertTrue(isFree(name));
  }

  @Test
  void aLateWithdrawalDoesNotFreeALaterGrant() throws Exception {
    connect(true, true, 0);
    Session session = openSession();
    Held rivals = rival.lock(name).tryAcquire().orElseThrow();
    HostileRelay proxy = relayInUse();
    proxy.delayed = Pattern.compile("^DELETE .*/locks/");
    assertEquals(Optional.empty(), session.lock(name).acquire(Duration.ofSeconds(3)));
    rivals.release();
    Held held = session.lock(name).acquire(Duration.ofMinutes(1)).orElseThrow();
    proxy.heal();
    assertTrue(held.isHeld());
    assertFalse(isFree(name));
  }

  @ParameterizedTest
  @ValueSource(longs = {1_000, 4_000, 7_000})
  void leavesANodeThatIsSlowOnceAndThenFreezes(long readAfterMillis) throws Exception {
    connect(true, false, 0);
    Session session = openSession();
    inject(Fault.SLOW_THEN_FROZEN, relayInUse(), new Random(0));
    clock.sleep(readAfterMillis);
    assertEquals(0, client.counter(name).get().value());
    clock.sleep(TTL_MILLIS);
    assertTrue(session.isAlive());
  }

  @Test
  void slowWritesDoNotWaitForEachOther() throws Exception {
    connect(true, false, 0);
    relays.forEach(relay -> relay.latencyMillis = 1_200);
    client.createNamespace();
    for (var write : Stream.generate(() -> increment(name)).limit(16).toList()) {
      assertEquals(List.of(1L), write.get());
    }
    assertEquals(16, count(name));
  }

  @Test
  void anotherNodeTakesAWriteThatWasNeverSent() throws Exception {
    connect(true, false, 0);
    HostileRelay silent = relayInUse();
    inject(Fault.IDLE_CLOSED_THEN_FROZEN, silent, new Random(0));
    client.counter(name).add(1);
    silent.heal();
    assertEquals(1, count(name));
  }

  @Test
  void connectsThroughAProxyThatRefusesOptions() throws Exception {
    connect(true, true, 0);
    relays.forEach(relay -> relay.refused = Pattern.compile("^OPTIONS"));
    assertEquals(1, client.counter(name).add(1).value());
  }

  @Test
  void aShutdownWithoutServersTakesLittleMoreThanTheDrainTimeout() throws Exception {
    connect(true, false, 0);
    var instance =
        new ManagedInstance(
            client, name, () -> Instance.of("a", "127.0.0.1", 80), info -> {}, warning -> {});
    instance.update(Optional.empty());
    client.instances(name);
    openSession();
    relays.forEach(HostileRelay::freeze);

    long startMillis = clock.timer.nowMillis();
    instance.stop(Duration.ofSeconds(10));
    client.close();
    long millis = clock.timer.nowMillis() - startMillis;
    assertTrue(millis >= 10_000 && millis < 15_000, millis + " ms");
  }

  private Session openSession() {
    return client.openSession(Duration.ofMillis(TTL_MILLIS));
  }

  private HostileRelay relayInUse() {
    client.createNamespace();
    return Collections.max(relays, Comparator.comparingLong(relay -> relay.usedNanos));
  }

  /**
   * Adds 1 on another thread, and returns how often that may have happened by the client's word.
   */
  private CompletableFuture<List<Long>> increment(String counter) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            client.counter(counter).add(1);
            return List.of(1L);
          } catch (MusterException e) {
            return e.outcome() == MusterException.Outcome.UNKNOWN ? List.of(0L, 1L) : List.of(0L);
          }
        },
        task -> new Thread(task, "muster-client-caller").start());
  }

  private static long count(String counter) {
    return observer.counter(counter).get().value();
  }

  private static boolean isFree(String lock) {
    Optional<Held> held = rival.lock(lock).tryAcquire();
    held.ifPresent(Held::release);
    return held.isPresent();
  }
}
