package dev.muster.coordination.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.WhenFull;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sessions claim, withdraw, release and expire at random through three nodes that lag at random,
 * while the leader's handover task runs at random times. Checks the invariants after every command.
 */
@Tag("extended")
class ClaimsRandomTest {
  private static final int STEPS = 250;
  private static final List<SyncKey> KEYS =
      List.of(
          SyncFixture.lock("a"),
          SyncFixture.lock("b"),
          SyncFixture.lock("c"),
          SyncFixture.semaphore("pool"));

  static List<Long> seeds() {
    List<Long> seeds = new ArrayList<>();
    for (long seed = 2; seed <= 150; seed++) {
      seeds.add(seed);
    }
    return seeds;
  }

  @Test
  @Tag("gate")
  void preservesInvariantsForTheFirstSeed() {
    preservesInvariants(1);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void preservesInvariants(long seed) {
    new Run(new Random(seed)).execute();
  }

  /** Checks the invariants after each command, before its reply is delivered. */
  private static final class CheckedStore extends ForwardingStore {
    private final Runnable check;

    CheckedStore(ReplicatedStore store, Runnable check) {
      super(store);
      this.check = check;
    }

    @Override
    public CompletableFuture<Reply> submit(Command command, WhenFull whenFull) {
      CompletableFuture<Reply> reply = super.submit(command, whenFull);
      check.run();
      return reply;
    }
  }

  private static final class Run {
    private final Deque<Runnable> pendingReplies = new ArrayDeque<>();
    private final SyncFixture fixture =
        new SyncFixture(
            new LocalStore(System::currentTimeMillis, pendingReplies::add),
            store -> new CheckedStore(store, this::check));
    private final Random random;
    private final List<Claims> nodes;
    private final JobRunner handover;
    private final List<Long> sessions = new ArrayList<>();
    private final List<CompletableFuture<?>> requests = new ArrayList<>();
    private final Map<SyncKey, Long> newestToken = new HashMap<>();
    private State before = State.EMPTY;
    private boolean lagging;
    private long clock;

    Run(Random random) {
      this.random = random;
      this.nodes =
          List.of(fixture.claims, fixture.claimsOfAnotherNode(), fixture.claimsOfAnotherNode());
      this.handover =
          new JobRunner(
              new CheckedStore(fixture.store, this::check), Runnable::run, HandoverTask::new);
      track(fixture.claims.configure(KEYS.get(3), new SyncSettings(3, 0)));
      deliverReplies();
      track(fixture.claims.configure(KEYS.get(2), new SyncSettings(null, 1_000)));
      deliverReplies();
      Command claim =
          new Command.Transact(
              List.of(),
              List.of(
                  new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
                  new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of()))));
      fixture.store.submitFromOtherNode(claim);
      handover.begin(new LeaderTerm(fixture.store.local().revision()));
      before = fixture.store.committed();
    }

    /** Delivers the pending replies in order. */
    private void deliverReplies() {
      for (Runnable task = pendingReplies.poll(); task != null; task = pendingReplies.poll()) {
        task.run();
      }
    }

    void execute() {
      for (int step = 0; step < STEPS; step++) {
        randomStep();
        if (flip()) {
          deliverReplies();
        }
      }
      catchUp();
      deliverReplies();
      for (int tick = 0; tick < 40; tick++) {
        tick(200);
        deliverReplies();
      }
      assertTrue(requests.stream().allMatch(CompletableFuture::isDone), "all requests completed");
      for (SyncKey key : KEYS) {
        assertFalse(
            Claims.canGrantNext(fixture.store.local(), key), key + ": no waiter could be granted");
        assertEquals(List.of(), fixture.snapshot(key).lockDelays());
        for (Contender waiter : fixture.snapshot(key).waiters()) {
          assertTrue(
              isBlocked(fixture.store.local(), waiter, key), key + ": every waiter is blocked");
        }
      }
      fixture.close();
    }

    /**
     * Returns whether too few permits are free, or an earlier waiter that does not wait for this
     * one is ahead.
     */
    private static boolean isBlocked(State state, Contender waiter, SyncKey key) {
      Set<String> names = waiter.isMultiLock() ? waiter.together().keySet() : Set.of(key.name());
      for (SyncKey each : KEYS) {
        Synchronizer sync = Synchronizer.of(state, each);
        Contender queued = names.contains(each.name()) ? sync.waiter(waiter.session()) : null;
        if (queued != null) {
          Contender first = sync.waiters().get(0);
          boolean isNext =
              first.equals(queued) || waitsFor(state, first.session(), queued.session());
          if (queued.permits() > sync.freePermits() || !isNext) {
            return true;
          }
        }
      }
      return false;
    }

    /** Returns whether a session transitively waits for a holder, by exhaustive search. */
    private static boolean waitsFor(State state, long session, long holder) {
      Set<Long> found = new HashSet<>(Set.of(session));
      boolean holds = false;
      for (int size = 0; size < found.size(); ) {
        size = found.size();
        for (SyncKey key : KEYS) {
          Synchronizer sync = Synchronizer.of(state, key);
          for (Contender waiter : sync.waiters()) {
            if (found.contains(waiter.session())) {
              sync.waiters().stream()
                  .takeWhile(ahead -> !ahead.equals(waiter))
                  .forEach(ahead -> found.add(ahead.session()));
              if (waiter.permits() > sync.freePermits()) {
                sync.holders().forEach(each -> found.add(each.session()));
                holds |= sync.holder(holder) != null;
              }
            }
          }
        }
      }
      return holds;
    }

    private void randomStep() {
      switch (random.nextInt(12)) {
        case 0, 1 -> sessions.add(open());
        case 2, 3, 4, 5 ->
            withRandomSession(session -> track(node().claim(randomClaims(), session, flip())));
        case 6, 7 -> withRandomSession(this::release);
        case 8 -> withRandomSession(this::endRequest);
        case 9 -> withRandomSession(this::expire);
        case 10 -> tick(random.nextInt(400));
        default -> {
          if (lagging) {
            catchUp();
          } else {
            lagging = true;
            fixture.store.holdBack();
          }
        }
      }
    }

    /** Ends a request by a timeout or a disconnection. */
    private void endRequest(long session) {
      List<SyncKey> key = List.of(KEYS.get(random.nextInt(KEYS.size())));
      track(
          flip()
              ? node().withdraw(key, session, request())
              : node().abandon(key, session, request()));
    }

    private long request() {
      return random.nextInt(3);
    }

    private long open() {
      long id = 1_000 + before.revision() * 10 + random.nextInt(10);
      submitElsewhere(new Command.OpenSession(id, 10_000, "session " + id, Bytes.utf8("secret")));
      return id;
    }

    private void expire(long session) {
      sessions.remove(session);
      submitElsewhere(new Command.CloseSessions(List.of(), List.of(session)));
    }

    private void submitElsewhere(Command command) {
      fixture.store.submitFromOtherNode(command);
      check();
    }

    private void release(long session) {
      List<SyncKey> held = new ArrayList<>();
      for (SyncKey key : KEYS) {
        Synchronizer sync = fixture.snapshot(key);
        if (sync.holder(session) != null || sync.waiter(session) != null) {
          held.add(key);
        }
      }
      if (!held.isEmpty()) {
        track(node().release(flip() ? held : List.of(held.get(0)), session, null));
      }
    }

    private SortedMap<SyncKey, Claim> randomClaims() {
      SortedMap<SyncKey, Claim> requested = new TreeMap<>();
      if (random.nextInt(4) == 0) {
        requested.put(KEYS.get(3), Claim.of(1 + random.nextInt(3)).withRequest(request()));
        return requested;
      }
      long request = request();
      int count = 1 + random.nextInt(3);
      for (int i = 0; i < count; i++) {
        Claim claim = flip() ? Claim.of(Claim.ALL) : Claim.of(Claim.SHARED);
        requested.put(KEYS.get(random.nextInt(3)), claim.withRequest(request));
      }
      return requested;
    }

    private Claims node() {
      return nodes.get(random.nextInt(nodes.size()));
    }

    private boolean flip() {
      return random.nextBoolean();
    }

    private void withRandomSession(java.util.function.LongConsumer action) {
      if (!sessions.isEmpty()) {
        action.accept(sessions.get(random.nextInt(sessions.size())));
      }
    }

    private void track(CompletableFuture<?> future) {
      requests.add(future);
    }

    private void tick(long millis) {
      clock += millis;
      handover.tick(clock);
    }

    private void catchUp() {
      lagging = false;
      fixture.store.catchUp();
    }

    private void check() {
      State now = fixture.store.committed();
      if (!NamespaceNodes.exists(before, SyncFixture.NAMESPACE)) {
        before = now;
        return;
      }
      for (SyncKey key : KEYS) {
        check(key, Synchronizer.of(before, key), Synchronizer.of(now, key));
      }
      Map<Long, Set<String>> queuedAt = new HashMap<>();
      Map<Long, Set<String>> requested = new HashMap<>();
      for (SyncKey key : KEYS) {
        for (Contender waiter : Synchronizer.of(now, key).waiters()) {
          queuedAt.computeIfAbsent(waiter.session(), none -> new HashSet<>()).add(key.name());
          requested
              .computeIfAbsent(waiter.session(), none -> new HashSet<>())
              .addAll(waiter.isMultiLock() ? waiter.together().keySet() : Set.of(key.name()));
        }
      }
      assertEquals(requested, queuedAt, "a multi-lock waiter is in all its queues");
      before = now;
    }

    private void check(SyncKey key, Synchronizer previous, Synchronizer current) {
      assertTrue(current.freePermits() >= 0, key + " is within its capacity");
      long newest = newestToken.getOrDefault(key, 0L);
      Set<Long> tokens = new HashSet<>();
      for (Contender holder : current.holders()) {
        assertTrue(tokens.add(holder.revision()), key + ": tokens are unique");
        Contender same = previous.holder(holder.session());
        if (same != null && same.revision() == holder.revision()) {
          continue;
        }
        assertTrue(holder.revision() > newest, key + ": tokens increase");
        for (Contender waiter : current.waiters()) {
          Contender waited = previous.waiter(holder.session());
          long since = waited == null ? holder.revision() : waited.revision();
          assertTrue(
              since < waiter.revision() || waitsFor(before, waiter.session(), holder.session()),
              key + ": a waiter is overtaken only by a session that it waits for");
        }
        newestToken.merge(key, holder.revision(), Math::max);
      }
      for (LockDelayMarker marker : previous.lockDelays()) {
        boolean stillDelayed =
            current.lockDelays().stream().anyMatch(other -> other.session() == marker.session());
        assertTrue(
            stillDelayed || clock >= marker.delayMillis(), key + ": the lock delay is observed");
      }
    }
  }
}
