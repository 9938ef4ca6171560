package dev.muster.protocol.consul;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.service.Versioned;
import dev.muster.service.cluster.ReplicaStatus;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsulQueryTest {
  private static final long VERSION = 10;
  private static final List<ClusterStatus.Member> MEMBERS =
      List.of(
          new ClusterStatus.Member("a", true, null),
          new ClusterStatus.Member("cut-off", false, null));

  private State state = State.EMPTY;
  private String leader = "a";
  private long nanos;
  private boolean waited;
  private final ReplicaStatus replica =
      new ReplicaStatus(
          (ReplicatedStore)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {ReplicatedStore.class},
                  (proxy, method, arguments) ->
                      method.getName().equals("local")
                          ? state
                          : new ClusterStatus("a", leader, 1, 0, 0, 0, 0, true, MEMBERS)),
          () -> nanos);

  @ParameterizedTest
  @CsvSource({"0, 55", "1, 1", "55, 55", "60, 55", "300, 55"})
  void aWaitEndsBeforeAProxysDefaultTimeout(long requestedSeconds, long seconds) {
    assertEquals(
        Duration.ofSeconds(seconds), ConsulQuery.timeout(Duration.ofSeconds(requestedSeconds)));
  }

  @Test
  void aStaleQueryReportsTheTimeWithoutALeader() {
    nanos = Duration.ofSeconds(1).toNanos();
    assertEquals(List.of("true", "0"), leaderHeaders(run(true, 0)));

    leader = "cut-off";
    nanos = Duration.ofSeconds(4).toNanos();
    assertEquals(List.of("false", "3000"), leaderHeaders(run(true, 0)));
  }

  @Test
  void aNodeThatStartsWithoutALeaderExceedsEveryMaxStale() {
    leader = null;
    nanos = Duration.ofSeconds(1).toNanos();
    assertThrows(MusterException.class, () -> run(true, Duration.ofDays(365), 0));
    assertEquals(List.of("false", "9223372036854"), leaderHeaders(run(true, 0)));
  }

  @Test
  void maxStaleCountsFromTheLastContactUntilTheResponse() {
    run(true, 0);
    leader = null;
    nanos = Duration.ofSeconds(60).toNanos();
    assertEquals(
        List.of("false", "60000"), leaderHeaders(run(true, Duration.ofSeconds(60), VERSION)));
    nanos = Duration.ofSeconds(61).toNanos();
    assertThrows(MusterException.class, () -> run(true, Duration.ofSeconds(60), VERSION));
  }

  @Test
  void nonStaleQueryFailsWithoutLeader() {
    leader = null;
    assertEquals(
        ErrorCode.UNAVAILABLE,
        assertThrows(MusterException.class, () -> run(false, VERSION)).code());
  }

  @Test
  void anIndexFromBeforeARestoreReturnsAtOnce() {
    run(false, 20);
    assertTrue(waited, "an index from another resource");

    waited = false;
    state = state.restoredAt(1, 1_000);
    assertEquals("10", header(run(false, 20), "X-Consul-Index"));
    assertFalse(waited);

    run(false, VERSION);
    assertTrue(waited, "the index of the restored data");
  }

  private static List<String> leaderHeaders(HttpResult result) {
    return List.of(header(result, "X-Consul-KnownLeader"), header(result, "X-Consul-LastContact"));
  }

  private static String header(HttpResult result, String name) {
    List<String> headers = result.headers().stream().map(CharSequence::toString).toList();
    return headers.get(headers.indexOf(name) + 1);
  }

  private HttpResult run(boolean stale, long index) {
    return run(stale, Duration.ZERO, index);
  }

  private HttpResult run(boolean stale, Duration staleMax, long index) {
    return new ConsulQuery(replica, stale, staleMax, false, index, Duration.ofMinutes(1))
        .run(
            options -> {
              waited |= options.known().contains(VERSION);
              return Uni.createFrom().item(Versioned.at(1_000, "value").withVersion(VERSION));
            },
            ConsulJson::ok)
        .await()
        .indefinitely();
  }
}
