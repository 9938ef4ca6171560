package dev.muster.store.raft.proposals;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.store.codec.EntryCodec;
import dev.muster.store.core.ApplyResult;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Entry;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.raft.spi.Halt;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.StoreListener;
import dev.muster.store.replicated.UnavailableException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ProposalsTest {
  private final FaultyLog log = new FaultyLog();
  private final BlockingQueue<Halt.Reason> halts = new LinkedBlockingQueue<>();
  private Proposals proposals = proposals(Duration.ofSeconds(30));

  private Proposals proposals(Duration timeout) {
    Proposals created =
        new Proposals(
            "n1",
            1,
            log,
            System::currentTimeMillis,
            Runnable::run,
            timeout,
            StoreListener.NONE,
            (reason, message, cause) -> halts.add(reason));
    log.proposals = created;
    return created;
  }

  private CompletableFuture<Reply> submit(Command command) {
    return proposals.submit(command).thenApply(ReplicatedStore.Applied::reply);
  }

  @AfterEach
  void close() {
    proposals.close();
  }

  @Test
  void batchesCommandsWhileEntriesAreInFlight() throws Exception {
    log.paused = true;
    proposals.start();
    List<CompletableFuture<Reply>> replies = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      replies.add(submit(create(i)));
    }
    log.unpause();
    for (CompletableFuture<Reply> reply : replies) {
      assertInstanceOf(Reply.Done.class, reply.get(20, TimeUnit.SECONDS));
    }
    assertTrue(log.entriesApplied() <= 5, log.entriesApplied() + " entries for 1,000 commands");
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void appliesEachCommandOnceAndReturnsItsReply(long seed) throws Exception {
    log.random = new Random(seed);
    proposals.start();
    List<CompletableFuture<Reply>> replies = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      replies.add(submit(create(i)));
      if (i % 50 == 0) {
        proposals.barrier().get(20, TimeUnit.SECONDS);
        proposals.onLeaderChanged();
      }
    }
    for (int i = 0; i < replies.size(); i++) {
      Reply.Done done =
          assertInstanceOf(Reply.Done.class, replies.get(i).get(20, TimeUnit.SECONDS));
      String name = done.results().get(0).path().name();
      assertTrue(name.startsWith("c" + i + "-"), "reply to command " + i + " is about " + name);
    }
    assertEquals(3_000, log.state.tree().root().children().size());
    assertTrue(
        log.duplicates > 0 && log.losses > 0, "the log was not faulty enough to prove anything");
  }

  @Test
  void reportsNotDoneWithoutLeader() {
    log.leader = false;
    proposals.close();
    proposals = proposals(Duration.ofMillis(1));
    proposals.start();
    assertEquals(UnavailableException.Outcome.NOT_DONE, outcomeOf(submit(create(1))));
    log.leader = true;
    assertEquals(0, log.state.revision());
  }

  @Test
  void reportsUnknownOutcomeAfterSending() throws Exception {
    log.paused = true;
    proposals.close();
    proposals = proposals(Duration.ofMillis(1));
    proposals.start();
    CompletableFuture<Reply> first = submit(create(1));
    log.awaitSent();
    assertEquals(UnavailableException.Outcome.UNKNOWN, outcomeOf(first));
    log.unpause();
    Await.until("the command is applied", () -> !log.state().tree().root().children().isEmpty());
  }

  @Test
  void completesCommandFromRestoredSnapshot() throws Exception {
    log.paused = true;
    proposals.start();
    CompletableFuture<Reply> reply = submit(create(7));
    log.awaitSent();
    State snapshot = log.applyWithoutNotifying();
    proposals.onRestored(snapshot);
    Reply.Done done = assertInstanceOf(Reply.Done.class, reply.get(20, TimeUnit.SECONDS));
    assertEquals("/c7-0000000000", done.results().get(0).path().toString());
  }

  @Test
  void startsNewIncarnationWhenStateKnowsLaterOne() throws Exception {
    log.state = log.state.apply(1, new Entry(1, "n1", 99, 1, List.of(create(1_000)))).state();
    proposals.start();
    for (CompletableFuture<Reply> reply : List.of(submit(create(1)), submit(create(2)))) {
      assertInstanceOf(Reply.Done.class, reply.get(20, TimeUnit.SECONDS));
    }
    assertEquals(
        List.of("c1-0000000001", "c1000-0000000000", "c2-0000000002"),
        List.copyOf(log.state.tree().root().children().keySet()));
  }

  @Test
  void doesNotReuseIncarnationThatFollowsSnapshot() throws Exception {
    State snapshot = log.state.apply(1, new Entry(1, "n1", 99, 1, List.of())).state();
    proposals.onRestored(snapshot);
    log.state = snapshot.apply(2, new Entry(1, "n1", 100, 1, List.of())).state();
    proposals.start();
    assertInstanceOf(Reply.Done.class, submit(create(1)).get(20, TimeUnit.SECONDS));
  }

  @Test
  void startsNewIncarnationAfterEviction() throws Exception {
    proposals.start();
    assertInstanceOf(Reply.Done.class, submit(create(1)).get(20, TimeUnit.SECONDS));
    synchronized (log) {
      for (int i = 0; i < Limits.PROPOSERS_MAX; i++) {
        log.state =
            log.state
                .apply(log.state.applied() + 1, new Entry(1, "other" + i, 1_000 + i, 1, List.of()))
                .state();
      }
      assertNull(log.state.proposers().get("n1"));
    }
    CompletableFuture<Reply> lost = submit(create(2));
    ExecutionException failure =
        assertThrows(ExecutionException.class, () -> lost.get(20, TimeUnit.SECONDS));
    assertInstanceOf(UnavailableException.class, failure.getCause());
    assertInstanceOf(Reply.Done.class, submit(create(3)).get(20, TimeUnit.SECONDS));
  }

  @Test
  void pausesBeforeResendingRejectedEntry() throws Exception {
    log.rejecting = true;
    proposals.start();
    long begin = System.nanoTime();
    CompletableFuture<Reply> reply = submit(create(1));
    Await.until("five attempts are sent", () -> log.sentCount() >= 5);
    assertTrue(
        System.nanoTime() - begin >= TimeUnit.MILLISECONDS.toNanos(4 * 20),
        "an entry was resent without a pause");
    log.rejecting = false;
    assertInstanceOf(Reply.Done.class, reply.get(20, TimeUnit.SECONDS));
  }

  @Test
  void retriesAfterTransportFailure() throws Exception {
    log.failures = 3;
    proposals.start();
    assertInstanceOf(Reply.Done.class, submit(create(1)).get(20, TimeUnit.SECONDS));
    assertEquals(0, log.failures);
  }

  @Test
  void failsOnlyTheUnencodableCommand() throws Exception {
    CompletableFuture<Reply> before = submit(create(1));
    CompletableFuture<Reply> bad = submit(unencodable());
    CompletableFuture<Void> barrier = proposals.barrier();
    CompletableFuture<Reply> after = submit(create(2));
    proposals.start();
    ExecutionException failure =
        assertThrows(ExecutionException.class, () -> bad.get(20, TimeUnit.SECONDS));
    assertInstanceOf(IllegalStateException.class, failure.getCause());
    barrier.get(20, TimeUnit.SECONDS);
    for (CompletableFuture<Reply> good : List.of(before, after)) {
      assertInstanceOf(Reply.Done.class, good.get(20, TimeUnit.SECONDS));
    }
    assertEquals(1, log.entriesApplied(), "queued commands share one entry");

    CompletableFuture<Reply> alone = submit(unencodable());
    assertThrows(ExecutionException.class, () -> alone.get(20, TimeUnit.SECONDS));
    assertInstanceOf(Reply.Done.class, submit(create(3)).get(20, TimeUnit.SECONDS));
    assertEquals(2, log.entriesApplied(), "the failed command left no sequence gap");
    assertEquals(3, log.state().tree().root().children().size());
    assertTrue(halts.isEmpty());
  }

  /** Returns a command that passes the limit checks but fails midway through encoding. */
  @SuppressWarnings("NullAway") // The null path is deliberate.
  private static Command unencodable() {
    return new Command.Transact(List.of(new Guard.Exists(null)), List.of());
  }

  @Test
  void haltsWhenSenderThreadFails() throws Exception {
    log.broken = new StackOverflowError("on purpose");
    proposals.start();
    CompletableFuture<Reply> reply = submit(create(1));
    assertEquals(Halt.Reason.BUG, halts.poll(20, TimeUnit.SECONDS));
    assertTrue(!reply.isDone());
  }

  @Test
  void doesNotSendCommandThatExpiresDuringEncoding() throws Exception {
    CompletableFuture<Reply> expired = new CompletableFuture<>();
    proposals.close();
    proposals =
        new Proposals(
            "n1",
            1,
            log,
            () -> {
              // The clock is read after the commands are encoded.
              while (!expired.isDone()) {
                proposals.tick();
              }
              return 1;
            },
            Runnable::run,
            Duration.ofMillis(1),
            StoreListener.NONE,
            (reason, message, cause) -> halts.add(reason));
    log.proposals = proposals;
    CompletableFuture<Reply> first = submit(create(1));
    first.whenComplete((reply, failed) -> expired.complete(reply));
    proposals.start();
    ExecutionException failure =
        assertThrows(ExecutionException.class, () -> first.get(20, TimeUnit.SECONDS));
    assertEquals(
        UnavailableException.Outcome.NOT_DONE,
        assertInstanceOf(UnavailableException.class, failure.getCause()).outcome());
    assertInstanceOf(Reply.Done.class, submit(create(2)).get(20, TimeUnit.SECONDS));
    assertEquals(
        List.of("c2-0000000000"), List.copyOf(log.state().tree().root().children().keySet()));
  }

  @Test
  void failsQueuedCommandsOnClose() {
    log.leader = false;
    proposals.start();
    CompletableFuture<Reply> waiting = submit(create(1));
    proposals.close();
    ExecutionException failure =
        assertThrows(ExecutionException.class, () -> waiting.get(20, TimeUnit.SECONDS));
    assertEquals(
        UnavailableException.Outcome.NOT_DONE,
        assertInstanceOf(UnavailableException.class, failure.getCause()).outcome());
  }

  private UnavailableException.Outcome outcomeOf(CompletableFuture<Reply> reply) {
    while (!reply.isDone()) {
      proposals.tick();
    }
    ExecutionException failure = assertThrows(ExecutionException.class, reply::get);
    return assertInstanceOf(UnavailableException.class, failure.getCause()).outcome();
  }

  private static Command create(int i) {
    return new Command.Transact(
        List.of(),
        List.of(
            new Change.Create(
                Path.of("/c" + i + "-"),
                Bytes.EMPTY,
                Change.attributes(Map.of()),
                NodeLifetime.persistent(),
                true)));
  }

  /** A log that loses, duplicates and delays entries, as happens during leader changes. */
  private static final class FaultyLog implements Proposals.LeaderTransport {
    final Deque<byte[]> delayed = new ArrayDeque<>();
    State state = State.EMPTY;
    Random random = new Random(0);
    Proposals proposals;
    volatile boolean leader = true;
    volatile boolean rejecting;
    volatile Error broken;
    int failures;
    boolean paused;
    int duplicates;
    int losses;
    private int sentCount;
    private int applied;

    @Override
    public boolean hasLeader() {
      return leader;
    }

    @Override
    public synchronized boolean send(byte[] entry) {
      sentCount++;
      notifyAll();
      if (broken != null) {
        throw broken;
      }
      if (failures > 0) {
        failures--;
        throw new IllegalStateException("on purpose");
      }
      if (rejecting) {
        CompletableFuture.runAsync(proposals::onRejected);
        return true;
      }
      if (paused) {
        delayed.add(entry);
        return true;
      }
      int chance = random.nextInt(10);
      if (chance == 0) {
        return false;
      }
      if (chance == 1) {
        losses++;
        loseLeader();
        return true;
      }
      if (chance == 2) {
        delayed.add(entry); // A stale copy arrives later, out of order.
        duplicates++;
      }
      apply(entry, true);
      if (chance == 3) {
        apply(entry, true);
        duplicates++;
      }
      if (chance == 4 && !delayed.isEmpty()) {
        apply(delayed.removeFirst(), true);
      }
      return true;
    }

    /** Notifies the proposer on another thread, as a real leader change does. */
    private void loseLeader() {
      var unused = CompletableFuture.runAsync(proposals::onLeaderChanged);
    }

    private void apply(byte[] bytes, boolean notifyProposer) {
      Entry entry = EntryCodec.decode(1, bytes, 0, bytes.length);
      ApplyResult step = state.apply(state.applied() + 1, entry);
      state = step.state();
      applied++;
      if (notifyProposer) {
        proposals.onApplied(entry, step);
      }
    }

    synchronized void unpause() {
      paused = false;
      while (!delayed.isEmpty()) {
        apply(delayed.removeFirst(), true);
      }
    }

    synchronized State applyWithoutNotifying() {
      apply(delayed.removeFirst(), false);
      return state;
    }

    synchronized void awaitSent() throws InterruptedException {
      while (sentCount == 0) {
        wait();
      }
    }

    synchronized int sentCount() {
      return sentCount;
    }

    synchronized int entriesApplied() {
      return applied;
    }

    synchronized State state() {
      return state;
    }
  }
}
