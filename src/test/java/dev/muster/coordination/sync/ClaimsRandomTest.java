package dev.muster.coordination.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore;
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
          SyncWorld.lock("a"),
          SyncWorld.lock("b"),
          SyncWorld.lock("c"),
          SyncWorld.semaphore("pool"));

  static List<Long> seeds() {
    List<Long> seeds = new ArrayList<>();
    for (long seed = 1; seed <= 150; seed++) {
      seeds.add(seed);
    }
    return seeds;
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void itIsAsPromised(long seed) {
    new Run(new Random(seed)).go();
  }

  /** Checks the invariants after each command, before its reply is delivered. */
  private static final class Watched extends ForwardingStore {
    private final Runnable look;

    Watched(ReplicatedStore store, Runnable look) {
      super(store);
      this.look = look;
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
      CompletableFuture<Reply> reply = super.submit(command);
      look.run();
      return reply;
    }
  }

  private static final class Run {
    private final Deque<Runnable> toRun = new ArrayDeque<>();
    private final SyncWorld world =
        new SyncWorld(
            new LocalStore(System::currentTimeMillis, toRun::add),
            store -> new Watched(store, this::check));
    private final Random random;
    private final List<Claims> nodes;
    private final Successions successions;
    private final List<Long> sessions = new ArrayList<>();
    private final List<CompletableFuture<?>> asked = new ArrayList<>();
    private final Map<SyncKey, Long> newestToken = new HashMap<>();
    private State before = State.EMPTY;
    private boolean lagging;
    private long clock;

    Run(Random random) {
      this.random = random;
      this.nodes = List.of(world.claims, world.claimsOfAnotherNode(), world.claimsOfAnotherNode());
      this.successions = new Successions(new Watched(world.store, this::check));
      ask(world.claims.configure(KEYS.get(3), new SyncSettings(3, 0)));
      run();
      ask(world.claims.configure(KEYS.get(2), new SyncSettings(null, 1_000)));
      run();
      Command claim =
          new Command.Transact(
              List.of(),
              List.of(
                  new Change.Ensure(LeaderTerm.PATH.parent(), Life.persistent()),
                  new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of()))));
      world.store.submitElsewhere(claim);
      successions.begin(new LeaderTerm(world.store.local().revision()));
      before = world.store.agreed();
    }

    /** Delivers the pending replies in order. */
    private void run() {
      for (Runnable task = toRun.poll(); task != null; task = toRun.poll()) {
        task.run();
      }
    }

    void go() {
      for (int step = 0; step < STEPS; step++) {
        act();
        if (flip()) {
          run();
        }
      }
      catchUp();
      run();
      for (int tick = 0; tick < 40; tick++) {
        tick(200);
        run();
      }
      assertTrue(asked.stream().allMatch(CompletableFuture::isDone), "all requests completed");
      for (SyncKey key : KEYS) {
        assertFalse(
            Claims.canSettle(world.store.local(), key), key + ": no waiter could be granted");
        assertEquals(List.of(), world.see(key).embargoes());
        for (Contender waiter : world.see(key).waiters()) {
          assertTrue(
              isStopped(world.store.local(), waiter, key), key + ": every waiter is blocked");
        }
      }
      world.close();
    }

    /**
     * Returns whether too few permits are free, or an earlier waiter that does not wait for this
     * one is ahead.
     */
    private static boolean isStopped(State state, Contender waiter, SyncKey key) {
      Set<String> names = waiter.isTogether() ? waiter.together().keySet() : Set.of(key.name());
      for (SyncKey each : KEYS) {
        Synchronizer sync = Synchronizer.of(state, each);
        Contender there = names.contains(each.name()) ? sync.waiter(waiter.session()) : null;
        if (there != null) {
          Contender first = sync.waiters().get(0);
          boolean isNext = first.equals(there) || waitsFor(state, first.session(), there.session());
          if (there.permits() > sync.free() || !isNext) {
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
              if (waiter.permits() > sync.free()) {
                sync.holders().forEach(each -> found.add(each.session()));
                holds |= sync.holder(holder) != null;
              }
            }
          }
        }
      }
      return holds;
    }

    private void act() {
      switch (random.nextInt(12)) {
        case 0, 1 -> sessions.add(open());
        case 2, 3, 4, 5 -> someSession(session -> ask(node().claim(wanted(), session, flip())));
        case 6, 7 -> someSession(this::release);
        case 8 -> someSession(this::end);
        case 9 -> someSession(this::die);
        case 10 -> tick(random.nextInt(400));
        default -> {
          if (lagging) {
            catchUp();
          } else {
            lagging = true;
            world.store.holdBack();
          }
        }
      }
    }

    /** Ends a request by a timeout or a disconnection. */
    private void end(long session) {
      List<SyncKey> key = List.of(KEYS.get(random.nextInt(KEYS.size())));
      ask(
          flip()
              ? node().withdraw(key, session, request())
              : node().abandon(key, session, request()));
    }

    private long request() {
      return random.nextInt(3);
    }

    private long open() {
      long id = 1_000 + before.revision() * 10 + random.nextInt(10);
      elsewhere(new Command.OpenSession(id, 10_000, "session " + id, Bytes.utf8("secret")));
      return id;
    }

    private void die(long session) {
      sessions.remove(session);
      elsewhere(new Command.CloseSessions(List.of(), List.of(session)));
    }

    private void elsewhere(Command command) {
      world.store.submitElsewhere(command);
      check();
    }

    private void release(long session) {
      List<SyncKey> held = new ArrayList<>();
      for (SyncKey key : KEYS) {
        Synchronizer sync = world.see(key);
        if (sync.holder(session) != null || sync.waiter(session) != null) {
          held.add(key);
        }
      }
      if (!held.isEmpty()) {
        ask(node().release(flip() ? held : List.of(held.get(0)), session, null));
      }
    }

    private SortedMap<SyncKey, Claim> wanted() {
      SortedMap<SyncKey, Claim> wanted = new TreeMap<>();
      if (random.nextInt(4) == 0) {
        wanted.put(KEYS.get(3), Claim.of(1 + random.nextInt(3)).by(request()));
        return wanted;
      }
      long request = request();
      int many = 1 + random.nextInt(3);
      for (int i = 0; i < many; i++) {
        Claim claim = flip() ? Claim.exclusive() : Claim.shared();
        wanted.put(KEYS.get(random.nextInt(3)), claim.by(request));
      }
      return wanted;
    }

    private Claims node() {
      return nodes.get(random.nextInt(nodes.size()));
    }

    private boolean flip() {
      return random.nextBoolean();
    }

    private void someSession(java.util.function.LongConsumer act) {
      if (!sessions.isEmpty()) {
        act.accept(sessions.get(random.nextInt(sessions.size())));
      }
    }

    private void ask(CompletableFuture<?> future) {
      asked.add(future);
    }

    private void tick(long millis) {
      clock += millis;
      successions.tick(clock);
    }

    private void catchUp() {
      lagging = false;
      world.store.catchUp();
    }

    private void check() {
      State now = world.store.agreed();
      if (!NamespaceNodes.exists(before, SyncWorld.NAMESPACE)) {
        before = now;
        return;
      }
      for (SyncKey key : KEYS) {
        check(key, Synchronizer.of(before, key), Synchronizer.of(now, key));
      }
      Map<Long, Set<String>> held = new HashMap<>();
      Map<Long, Set<String>> wanted = new HashMap<>();
      for (SyncKey key : KEYS) {
        for (Contender waiter : Synchronizer.of(now, key).waiters()) {
          held.computeIfAbsent(waiter.session(), none -> new HashSet<>()).add(key.name());
          wanted
              .computeIfAbsent(waiter.session(), none -> new HashSet<>())
              .addAll(waiter.isTogether() ? waiter.together().keySet() : Set.of(key.name()));
        }
      }
      assertEquals(wanted, held, "a multi-lock waiter is in all its queues");
      before = now;
    }

    private void check(SyncKey key, Synchronizer was, Synchronizer is) {
      assertTrue(is.free() >= 0, key + " is within its capacity");
      long newest = newestToken.getOrDefault(key, 0L);
      Set<Long> tokens = new HashSet<>();
      for (Contender holder : is.holders()) {
        assertTrue(tokens.add(holder.revision()), key + ": tokens are unique");
        Contender same = was.holder(holder.session());
        if (same != null && same.revision() == holder.revision()) {
          continue;
        }
        assertTrue(holder.revision() > newest, key + ": tokens increase");
        for (Contender waiter : is.waiters()) {
          Contender waited = was.waiter(holder.session());
          long since = waited == null ? holder.revision() : waited.revision();
          assertTrue(
              since < waiter.revision() || waitsFor(before, waiter.session(), holder.session()),
              key + ": a waiter is overtaken only by a session that it waits for");
        }
        newestToken.merge(key, holder.revision(), Math::max);
      }
      for (Embargo embargo : was.embargoes()) {
        boolean kept =
            is.embargoes().stream().anyMatch(still -> still.session() == embargo.session());
        assertTrue(kept || clock >= embargo.delayMillis(), key + ": the lock delay is observed");
      }
    }
  }
}
