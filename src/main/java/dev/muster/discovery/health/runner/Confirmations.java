package dev.muster.discovery.health.runner;

import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.instance.Health;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jboss.logging.Logger;

/**
 * Counts the results of this node's probes. If a result may be this node's fault, it first asks the
 * other nodes, one at a time, until their {@link Opinions} decide. Confined to the runner's thread.
 *
 * <p>A check goes on probing meanwhile, and its further failures share the confirmation in flight.
 * The health therefore changes one timeout later than without a confirmation, whatever the
 * threshold.
 */
final class Confirmations {
  /** How often the failures of a critical check are confirmed. */
  static final long REPEAT_MILLIS = 60_000;

  /** How long no node must have a result before that is stored. One stall is no problem. */
  static final long NO_RESULT_MILLIS = 15_000;

  /** One dispute means little, because the target may have started between the two probes. */
  private static final int DISPUTES_MIN = 2;

  private static final Logger LOG = Logger.getLogger(Confirmations.class);

  private final PeerProbes peerProbes;
  private final CheckStatusWriter statusWriter;
  private final CheckListener listener;
  private final RunnerClock clock;
  private final Lane<Confirmation> quick;
  private final Lane<Confirmation> slow;

  /** The checks that keep getting a better result on other nodes than on this one. */
  private final Set<OwnedCheck> disputed = new HashSet<>();

  Confirmations(
      PeerProbes peerProbes,
      CheckStatusWriter statusWriter,
      CheckListener listener,
      RunnerClock clock,
      Executor runnerThread) {
    this.peerProbes = peerProbes;
    this.statusWriter = statusWriter;
    this.listener = listener;
    this.clock = clock;
    this.quick = new Lane<>(CheckLimits.CONFIRMATIONS_IN_FLIGHT_MAX / 2, null, clock, runnerThread);
    this.slow = new Lane<>(CheckLimits.CONFIRMATIONS_IN_FLIGHT_MAX / 2, null, clock, runnerThread);
  }

  /** Counts the result of a check's probe on the node {@code self}, now or once it is confirmed. */
  void onProbed(OwnedCheck check, ProbeResult own, String self, Set<String> reachableNodes) {
    Opinions opinions = new Opinions(check.spec.settings().secondOpinion());
    opinions.add(self, own);
    if (opinions.isDecided()) {
      forget(check);
      count(check, own, opinions, 1);
    } else if (check.confirmation != null) {
      check.confirmation.probes += opinions.hasFailure() ? 1 : 0;
    } else if (reachableNodes.size() == 1 || (opinions.hasFailure() && isKnownToFail(check))) {
      count(check, own, opinions, 1);
    } else {
      List<String> peers = CheckPlacement.backups(reachableNodes, check.hash);
      check.confirmation = new Confirmation(check, own, opinions, peers);
      lane(check).add(check.confirmation);
    }
  }

  /**
   * Returns whether a further failure of a critical check needs no confirmation. It always needs
   * one if this node's failures are in doubt, or if it is about to delete the instance. Otherwise
   * it gets one once a minute, provided that this leaves room for new failures.
   */
  private boolean isKnownToFail(OwnedCheck check) {
    if (!check.isCritical() || check.confirmedMillis == null) {
      return false;
    }
    boolean isDue = clock.nowMillis() - check.confirmedMillis >= REPEAT_MILLIS || disputed() > 0;
    return !(isDue && lane(check).isHalfEmpty())
        && !statusWriter.removesInstanceWithin(check, REPEAT_MILLIS);
  }

  private Lane<Confirmation> lane(OwnedCheck check) {
    long defaultMillis = CheckLimits.TIMEOUT_MILLIS_DEFAULT + RunnerClock.STALL_MILLIS;
    return check.elapsedMillis > defaultMillis ? slow : quick;
  }

  private void count(OwnedCheck check, ProbeResult own, Opinions opinions, int probes) {
    ProbeResult.Completed result = opinions.result();
    if (result == null) {
      onNoResult(check, own);
      return;
    }
    check.noResultSinceMillis = null;
    check.obstacle = null;
    check.output = result.output();
    check.lastResult = result.health();
    for (int i = 0; i < probes; i++) {
      check.thresholds.observe(result.health());
    }
    statusWriter.writeIfChanged(check);
  }

  /** Stores why no node can run a check, once that has lasted. The first cause stays. */
  private void onNoResult(OwnedCheck check, ProbeResult own) {
    if (check.noResultSinceMillis == null) {
      check.noResultSinceMillis = clock.nowMillis();
    } else if (clock.nowMillis() - check.noResultSinceMillis >= NO_RESULT_MILLIS) {
      check.obstacle = Objects.requireNonNullElse(check.obstacle, own.output());
      statusWriter.writeIfChanged(check);
    }
  }

  /** Discards what the other nodes have said about a check, and what they are yet to say. */
  void forget(OwnedCheck check) {
    check.confirmation = null;
    check.confirmedMillis = null;
    endDispute(check);
  }

  private void endDispute(OwnedCheck check) {
    check.disputes = 0;
    disputed.remove(check);
  }

  void startWaiting() {
    quick.startWaiting();
    slow.startWaiting();
  }

  /** Returns the number of checks whose failures the other nodes keep disputing. */
  int disputed() {
    return disputed.size();
  }

  /** Returns the longest time for which a confirmation has been waiting for its turn. */
  long delayMillis() {
    return Math.max(quick.delayMillis(), slow.delayMillis());
  }

  /** A confirmation in flight. It runs once for each node that it asks. */
  final class Confirmation implements Lane.Job {
    private final OwnedCheck check;
    private final ProbeResult own;
    private final Opinions opinions;
    private final Queue<String> peers;
    private final long stalledBeforeMillis = clock.stalledMillis();

    /** The number of this node's probes that wait for the outcome. */
    private int probes = 1;

    private Confirmation(OwnedCheck check, ProbeResult own, Opinions opinions, List<String> peers) {
      this.check = check;
      this.own = own;
      this.opinions = opinions;
      this.peers = new ArrayDeque<>(peers);
    }

    @Override
    public boolean isWanted() {
      return equals(check.confirmation);
    }

    @Override
    public CompletableFuture<ProbeResult> start() {
      var request =
          new PeerProbes.ProbeRequest(
              check.instance.key(),
              check.instance.createdRevision(),
              check.spec.id(),
              check.target);
      return peerProbes.probeFrom(
          peers.element(), request, Duration.ofMillis(check.spec.settings().timeoutMillis()));
    }

    @Override
    public void onEnded(ProbeResult result, long elapsedMillis) {
      if (!isWanted()) {
        return;
      }
      String peer = peers.remove();
      opinions.add(peer, result);
      if (opinions.isDecided()) {
        check.confirmation = null;
        onDecided(peer, result);
      } else if (!peers.isEmpty()) {
        lane(check).addUrgent(this);
      } else {
        check.confirmation = null;
        // If this node has stalled, that may be why the others seem not to respond.
        if (clock.stalledMillis() == stalledBeforeMillis) {
          count(check, own, opinions, probes);
        }
      }
    }

    private void onDecided(String peer, ProbeResult result) {
      if (result instanceof ProbeResult.Completed response
          && response.health() != Health.CRITICAL) {
        check.confirmedMillis = null;
        onDisputed(peer, response.health());
        count(check, own, opinions, 1);
      } else {
        check.confirmedMillis = clock.nowMillis();
        endDispute(check);
        count(check, own, opinions, probes);
      }
    }

    private void onDisputed(String peer, Health health) {
      listener.disputed();
      if (++check.disputes == DISPUTES_MIN) {
        disputed.add(check);
        LOG.warnf(
            "Check %s of %s is %s on %s, but fails on this node: %s",
            check.spec.id(), check.instance.key(), health.text(), peer, own.output());
      }
    }
  }
}
