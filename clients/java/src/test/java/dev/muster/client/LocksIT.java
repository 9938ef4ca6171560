package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests two clients of a real node that compete for locks, permits and leadership. */
@Timeout(180)
class LocksIT extends TwoClientFixture {
  private CompletableFuture<Optional<Held>> acquireAsync(Lock lock, Duration max) {
    return CompletableFuture.supplyAsync(() -> lock.acquire(max), threads);
  }

  private void awaitWaiters(String path, long count) throws InterruptedException {
    Await.until(
        count + " wait for " + path,
        () -> {
          Map<String, Object> state = curl.get("namespaces/" + namespace + "/" + path);
          return state.getOrDefault("waitersTotal", state.get("candidatesTotal")).equals(count);
        });
  }

  @Test
  void isHandedOverWhenItIsReleased() throws Exception {
    Lock ours = one.openSession(TTL).lock("orders");
    Lock theirs = two.openSession(TTL).lock("orders");
    Held held = ours.tryAcquire().orElseThrow();
    try (Held inner = ours.acquire(Duration.ofSeconds(1)).orElseThrow()) {
      assertEquals(held.token(), inner.token());
    }
    assertTrue(theirs.tryAcquire().isEmpty());

    CompletableFuture<Optional<Held>> waiting = acquireAsync(theirs, Duration.ofMinutes(1));
    awaitWaiters("locks/orders", 1);
    held.release();
    held.release();
    Held next = waiting.get().orElseThrow();
    assertTrue(next.token() > held.token());
    assertTrue(next.isHeld());
    assertFalse(held.isHeld());
  }

  @Test
  void readersShareItAndSeveralAreAcquiredTogether() throws Exception {
    Session ours = one.openSession(TTL);
    Session theirs = two.openSession(TTL);
    Held read = ours.lock("a").shared().tryAcquire().orElseThrow();
    Held both = theirs.locks("a", "b").shared("a").tryAcquire().orElseThrow();
    assertEquals(2, both.tokens().size());
    assertEquals(
        MusterException.CLAIM_DIFFERS,
        assertThrows(MusterException.class, () -> theirs.lock("a").tryAcquire()).code());
    assertTrue(ours.lock("b").tryAcquire().isEmpty());
    both.release();
    CompletableFuture<Optional<Held>> waiting =
        acquireAsync(theirs.locks("a", "b"), Duration.ofMinutes(1));
    awaitWaiters("locks/a", 1);
    read.release();
    assertTrue(waiting.get().orElseThrow().isHeld());
  }

  @Test
  void releasesRemainingLocksAfterForcedRelease() {
    Session session = one.openSession(TTL);
    Held both = session.locks("a", "b").tryAcquire().orElseThrow();
    String claim = "namespaces/" + namespace + "/locks/a/claims/" + session.id();
    assertEquals(200, curl.send("DELETE", claim + "?force=true", "").statusCode());
    both.close();
    assertTrue(two.openSession(TTL).locks("a", "b").tryAcquire().isPresent());
  }

  @Test
  void leavesQueueOnTimeoutAndInterrupt() throws Exception {
    one.openSession(TTL).lock("orders").tryAcquire().orElseThrow().fence();
    Session theirs = two.openSession(TTL);
    assertTrue(theirs.lock("orders").acquire(Duration.ofMillis(1_200)).isEmpty());
    awaitWaiters("locks/orders", 0);

    Thread thread =
        new Thread(() ->
            assertThrows(
                MusterException.class, () -> theirs.lock("orders").acquire(Duration.ofMinutes(1))));
    thread.start();
    awaitWaiters("locks/orders", 1);
    thread.interrupt();
    thread.join();
    awaitWaiters("locks/orders", 0);
  }

  @Test
  void keepsQueuePositionAcrossRestart() throws Exception {
    Held held = one.openSession(TTL).lock("orders").tryAcquire().orElseThrow();
    CompletableFuture<Optional<Held>> second =
        acquireAsync(two.openSession(TTL).lock("orders"), Duration.ofMinutes(2));
    awaitWaiters("locks/orders", 1);
    CompletableFuture<Optional<Held>> third =
        acquireAsync(client().openSession(TTL).lock("orders"), Duration.ofMinutes(2));
    awaitWaiters("locks/orders", 2);

    node.kill();
    node.start();
    held.release();
    Held next = second.get().orElseThrow();
    assertFalse(third.isDone());
    next.release();
    assertTrue(third.get().orElseThrow().token() > next.token());
  }

  @Test
  void losesLockWhenServersAreUnreachable() throws Exception {
    Session session = null;
    Held held = null;
    for (int seconds = 2; held == null; seconds *= 4) {
      session = one.openSession(Duration.ofSeconds(seconds));
      try {
        held = session.lock("orders").tryAcquire().orElseThrow();
      } catch (MusterException tooLate) {
        assertEquals(MusterException.UNKNOWN_SESSION, tooLate.code());
      }
    }
    CompletableFuture<MusterException> lost = new CompletableFuture<>();
    session.onLost(lost::complete);
    node.kill();
    assertEquals(MusterException.UNKNOWN_SESSION, lost.get().code());
    assertFalse(held.isHeld());
    node.start();
    assertFalse(session.isAlive());
  }

  @Test
  void fencesWritesAfterForcedRelease() {
    Session session = one.openSession(TTL);
    Held held = session.lock("orders").tryAcquire().orElseThrow();
    Precondition fenced = Precondition.none().behind(held.fence());
    one.put("app", "1", "text/plain", fenced);
    assertEquals(
        200,
        curl.send(
                "DELETE",
                "namespaces/" + namespace + "/locks/orders/claims/" + session.id() + "?force=true",
                "")
            .statusCode());
    Held next = two.openSession(TTL).lock("orders").tryAcquire().orElseThrow();
    two.put("app", "2", "text/plain", Precondition.none().behind(next.fence()));

    assertTrue(held.isHeld(), "the client has not noticed the forced release yet");
    MusterException stale =
        assertThrows(MusterException.class, () -> one.put("app", "3", "text/plain", fenced));
    assertEquals(MusterException.STALE_TOKEN, stale.code());
    assertEquals(412, stale.status());
    assertFalse(held.isHeld());
    assertEquals("2", two.get("app").text());
    held.release();
    assertTrue(next.isHeld());
  }

  @Test
  void sharesPermitsBetweenSessions() throws Exception {
    curl.send(
        "PUT",
        "namespaces/" + namespace + "/semaphores/slots",
        "{\"permits\":3}",
        "Content-Type",
        "application/json");
    Semaphore ours = one.openSession(TTL).semaphore("slots");
    Semaphore theirs = two.openSession(TTL).semaphore("slots");
    Held held = ours.tryAcquire(2).orElseThrow();
    assertTrue(theirs.tryAcquire(2).isEmpty());
    CompletableFuture<Optional<Held>> waiting =
        CompletableFuture.supplyAsync(() -> theirs.acquire(2, Duration.ofMinutes(1)), threads);
    awaitWaiters("semaphores/slots", 1);
    held.release();
    assertTrue(waiting.get().orElseThrow().token() > held.token());
    for (Map.Entry<Integer, String> wrong :
        Map.of(0, "invalid-permits", 4, "invalid-permits").entrySet()) {
      assertEquals(
          wrong.getValue(),
          assertThrows(MusterException.class, () -> ours.tryAcquire(wrong.getKey())).code());
    }
    assertEquals(
        "unknown-semaphore",
        assertThrows(
                MusterException.class, () -> one.openSession(TTL).semaphore("none").tryAcquire(1))
            .code());
  }

  /** Records a candidate's callbacks. */
  private record Recorder(List<String> lines) implements CandidateListener {
    Recorder() {
      this(new CopyOnWriteArrayList<>());
    }

    @Override
    public void elected(Held leadership) {
      lines.add("elected");
    }

    @Override
    public void lost() {
      lines.add("lost");
    }
  }

  @Test
  void handsOverLeadershipAndNotifiesObservers() throws Exception {
    List<String> leaders = new CopyOnWriteArrayList<>();
    client()
        .leaderOf(
            "scheduler",
            leader -> leaders.add(leader.map(l -> l.proclamation().address()).orElse("-")));
    Await.until("no leader", () -> leaders.equals(List.of("-")));
    Recorder first = new Recorder();
    Recorder second = new Recorder();
    Session ours = one.openSession(TTL);
    Campaign a = ours.campaign("scheduler", Proclamation.of("a:1"), first);
    Await.until("a leads", () -> first.lines.equals(List.of("elected")));
    Campaign b = two.openSession(TTL).campaign("scheduler", Proclamation.of("b:1"), second);
    awaitWaiters("elections/scheduler", 1);
    a.proclaim(Proclamation.of("a:2").withText("moved"));
    Await.until("the listener is notified", () -> leaders.equals(List.of("-", "a:1", "a:2")));
    long term = a.leadership().orElseThrow().token();

    a.resign();
    Await.until("b leads", () -> second.lines.equals(List.of("elected")));
    Await.until("a is notified of the loss", () -> first.lines.equals(List.of("elected", "lost")));
    assertTrue(b.leadership().orElseThrow().token() > term);
    awaitWaiters("elections/scheduler", 1);

    b.close();
    Await.until("a leads", () -> first.lines.equals(List.of("elected", "lost", "elected")));
    Await.until("b is notified of the loss", () -> second.lines.equals(List.of("elected", "lost")));
    curl.send(
        "DELETE",
        "namespaces/" + namespace + "/elections/scheduler/candidates/" + ours.id() + "?force=true",
        "");
    Await.until(
        "a was forced out, and back",
        () -> first.lines.equals(List.of("elected", "lost", "elected", "lost", "elected")));
    Await.until("the last leader is observed", () -> leaders.get(leaders.size() - 1).equals("a:2"));
    ours.close();
    Await.until("no leader", () -> leaders.get(leaders.size() - 1).equals("-"));
    Await.until("a is notified of the loss", () -> first.lines.size() == 6);
  }

  @Test
  void closingClientReleasesLocks() {
    Held held = one.openSession(TTL).lock("orders").tryAcquire().orElseThrow();
    one.close();
    assertFalse(held.isHeld());
    assertTrue(two.openSession(TTL).lock("orders").tryAcquire().isPresent());
  }
}
