package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Reentrant and multi-lock claims are released completely, and only by the last holder. */
@Timeout(60)
class ReentrancyTest extends SessionFixture {
  private Session session;

  @BeforeEach
  void openSession() {
    session = open();
  }

  private List<String> released() {
    return requests("DELETE", "claims").stream()
        .map(request -> request.path().replace("/api/v1/namespaces/shop/", ""))
        .toList();
  }

  private Held both() {
    server.enqueue(FakeServer.json(200, 9, "{\"held\":true,\"tokens\":{\"a\":9,\"b\":9}}"));
    return session.locks("a", "b").tryAcquire().orElseThrow();
  }

  private static FakeServer.Response stale(String lock, long token) {
    return FakeServer.problem(
        412, "stale-token", ",\"lock\":\"%s\",\"token\":%d".formatted(lock, token));
  }

  @Test
  void holdsUntilLastRelease() {
    Held outer = acquire(session, 17);
    Held inner = session.lock("orders").acquire(Duration.ofSeconds(5)).orElseThrow();
    assertEquals(17, inner.token());
    assertEquals(1, requests("PUT", "claims").size(), "reacquiring needs no request");
    inner.close();
    inner.close();
    assertFalse(inner.isHeld());
    assertTrue(outer.isHeld());
    assertEquals(List.of(), released());

    server.enqueue(ok());
    outer.close();
    assertFalse(outer.isHeld());
    assertEquals(List.of("locks/orders/claims/a1?token=17"), released());
  }

  @Test
  void outerAcquisitionMayReleaseFirst() {
    Held outer = acquire(session, 17);
    Held inner = session.lock("orders").tryAcquire().orElseThrow();
    outer.close();
    assertTrue(inner.isHeld());
    server.enqueue(ok());
    inner.close();
    Held later = acquire(session, 18);
    outer.close();
    inner.close();
    assertTrue(later.isHeld(), "old releases must not affect a later grant");
    assertEquals(1, released().size());
  }

  @Test
  void countsGrantInAnotherMode() {
    Held write = acquire(session, 17);
    server.enqueue(held(17));
    Held read = session.lock("orders").shared().tryAcquire().orElseThrow();
    assertEquals(2, requests("PUT", "claims").size());
    write.close();
    assertTrue(read.isHeld());
    assertEquals(List.of(), released());
    server.enqueue(ok());
    read.close();
    assertEquals(1, released().size());
  }

  @Test
  void multiLockReleaseKeepsReacquiredLock() {
    Held both = both();
    server.enqueue(FakeServer.json(200, 9, "{\"held\":true,\"tokens\":{\"a\":9}}"));
    Held one = session.lock("a").tryAcquire().orElseThrow();
    server.enqueue(ok(), ok());
    both.close();
    assertTrue(one.isHeld());
    one.close();
    assertEquals(List.of("locks/b/claims/a1?token=9", "locks/a/claims/a1?token=9"), released());
  }

  @Test
  void permitsAreReentrant() {
    server.enqueue(FakeServer.json(200, 9, "{\"held\":true,\"token\":9}"));
    Held outer = session.semaphore("slots").tryAcquire(2).orElseThrow();
    Held inner = session.semaphore("slots").tryAcquire(2).orElseThrow();
    inner.close();
    assertTrue(outer.isHeld());
    server.enqueue(rejected("claim-differs"));
    assertEquals(
        MusterException.CLAIM_DIFFERS,
        assertThrows(MusterException.class, () -> session.semaphore("slots").tryAcquire(1)).code());
  }

  @Test
  void releasesEachLockWithItsToken() {
    server.enqueue(FakeServer.json(200, 9, "{\"held\":true,\"tokens\":{\"a\":5,\"b\":9}}"));
    Held held = session.locks("a", "b").tryAcquire().orElseThrow();
    assertEquals(9, held.token());
    server.enqueue(ok(), ok());
    held.release();
    List<String> released =
        requests("DELETE", "claims").stream().map(FakeServer.Request::path).sorted().toList();
    assertEquals(2, released.size());
    assertTrue(released.get(0).endsWith("/locks/a/claims/a1?token=5"), released.get(0));
    assertTrue(released.get(1).endsWith("/locks/b/claims/a1?token=9"), released.get(1));
  }

  /** One lock was released by force, so the servers reject the combined release. */
  @Test
  void releasesIndividuallyAfterRejection() {
    Held both = both();
    server.enqueue(stale("a", 9), stale("a", 9), ok());
    both.close();
    assertEquals(
        List.of(
            "locks/a,b/claims/a1?token=9",
            "locks/a/claims/a1?token=9",
            "locks/b/claims/a1?token=9"),
        released().stream().sorted().toList());
  }

  @Test
  void releasesRemainingLocksAfterStaleFence() {
    Held both = both();
    server.enqueue(stale("a", 9));
    Precondition behind = Precondition.none().behind(both.fence());
    assertThrows(MusterException.class, () -> client.put("app", "x", "text/plain", behind));
    assertFalse(both.isHeld());
    server.enqueue(ok());
    both.close();
    assertEquals(List.of("locks/b/claims/a1?token=9"), released());
  }
}
