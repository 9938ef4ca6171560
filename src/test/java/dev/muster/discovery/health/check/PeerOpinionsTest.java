package dev.muster.discovery.health.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.Discovery;
import dev.muster.discovery.Health;
import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.Registration;
import dev.muster.discovery.health.check.SecondOpinions.Question;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.MemoryPeers;
import dev.muster.store.session.Sessions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerOpinionsTest {
  private static final InstanceKey KEY = new InstanceKey("shop", "cart", "cart-1");
  private static final Duration WITHIN = Duration.ofSeconds(30);

  private final LocalStore store = new LocalStore();
  private final MemoryPeers here = new MemoryPeers("n1");
  private final MemoryPeers there = here.join("n2");
  private final PeerOpinions asking = new PeerOpinions(here, store, Prober.NONE);
  private ProbeResult found = ProbeResult.critical("refused");
  private Prober.Target probed;

  PeerOpinionsTest() {
    var unused =
        new PeerOpinions(
            there,
            store,
            (target, spec) -> {
              probed = target;
              return CompletableFuture.completedFuture(found);
            });
  }

  @BeforeEach
  void register() {
    List<Change> changes =
        List.of(
            new Change.Ensure(NamespaceNodes.path("shop"), Life.persistent()),
            new Change.Ensure(NamespaceNodes.services("shop"), Life.persistent()));
    store.submit(new Command.Transact(List.of(), changes)).join();
    MemoryHeartbeats heartbeats = new MemoryHeartbeats();
    new Discovery(
            store,
            new Sessions(store, heartbeats),
            heartbeats,
            AddressPolicy.of(List.of("10.0.0.0/8")),
            () -> 0)
        .register(
            KEY,
            Registration.of("10.0.0.1", 80).with(List.of(new CheckSpec.Tcp(CheckTerms.of("tcp")))))
        .join();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Question question() {
    return new Question(KEY, store.local().tree().find(KEY.path()).stat().createdRevision(), "tcp");
  }

  private ProbeResult ask(Question question) throws Exception {
    return asking.ask("n2", question, WITHIN).get(30, TimeUnit.SECONDS);
  }

  @Test
  void theOtherNodeProbesWhatItKnows() throws Exception {
    assertEquals(ProbeResult.critical("refused"), ask(question()));
    assertEquals(new Prober.Target("10.0.0.1", 80), probed);
    found = new ProbeResult.Found(Health.WARNING, "slow");
    assertEquals(found, ask(question()));
    found = new ProbeResult.NotAsked("too busy");
    assertEquals(found, ask(question()));
  }

  @Test
  void aNodeThatKnowsAnotherRegistrationOrNoSuchCheckHasNotAsked() throws Exception {
    Question known = question();
    for (Question other :
        List.of(
            new Question(KEY, known.createdRevision() + 1, "tcp"),
            new Question(KEY, known.createdRevision(), "web"),
            new Question(new InstanceKey("shop", "cart", "none"), 1, "tcp"))) {
      assertInstanceOf(ProbeResult.NotAsked.class, ask(other), other.toString());
    }
    assertNull(probed);
  }

  @Test
  void aNodeThatIsGoneHasNotAsked() throws Exception {
    there.leave();
    ProbeResult.NotAsked nobody = assertInstanceOf(ProbeResult.NotAsked.class, ask(question()));
    assertTrue(nobody.reason().contains("n2"), nobody.reason());
  }
}
