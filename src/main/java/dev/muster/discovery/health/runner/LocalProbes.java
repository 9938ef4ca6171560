package dev.muster.discovery.health.runner;

import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.store.memory.SocketBudget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs this node's probes, for its own checks and for its peers, so that hanging targets do not
 * delay the others. Confined to the runner's thread.
 *
 * <p>A probe runs in the quick lane, unless it is expected to hang. If that lane is full, its
 * oldest probe gives way after {@link #SLOW_MILLIS}, and starts again in the slow lane.
 */
final class LocalProbes {
  /** A probe that takes longer is slow. The shortest interval, plus a margin for the ticks. */
  static final long SLOW_MILLIS = 1_250;

  private final Prober prober;
  private final CheckListener listener;
  private final RunnerClock clock;
  private final Lane<Probe> quick;
  private final Lane<Probe> slow;

  LocalProbes(
      Prober prober,
      CheckListener listener,
      SocketBudget sockets,
      RunnerClock clock,
      Executor runnerThread) {
    this.prober = prober;
    this.listener = listener;
    this.clock = clock;
    this.quick = new Lane<>(CheckLimits.PROBES_IN_FLIGHT_MIN / 2, sockets, clock, runnerThread);
    this.slow = new Lane<>(CheckLimits.PROBES_IN_FLIGHT_MIN / 2, sockets, clock, runnerThread);
  }

  /** Probes a check, and passes on the result and the milliseconds that the probe took. */
  void probe(OwnedCheck check, ObjLongConsumer<ProbeResult> onEnded) {
    boolean hangs = check.isCritical() && check.elapsedMillis > SLOW_MILLIS;
    (hangs ? slow : quick).add(new Probe(check.target, check.spec, check, onEnded));
  }

  /**
   * Probes before this node's own checks, because the peer waits for little more than a timeout.
   */
  void probeForPeer(Prober.Target target, CheckSpec spec, CompletableFuture<ProbeResult> response) {
    quick.addUrgent(new Probe(target, spec, null, (result, millis) -> response.complete(result)));
  }

  void startWaiting() {
    while (!quick.startWaiting()) {
      Probe hanging = quick.cancelOlderThan(SLOW_MILLIS);
      if (hanging == null) {
        break;
      } else if (hanging.check == null) {
        // A second attempt would end too late for the peer.
        hanging.onEnded(new ProbeResult.Skipped("too many probes are in flight"), SLOW_MILLIS);
      } else {
        slow.add(hanging);
      }
    }
    slow.startWaiting();
  }

  int inFlight() {
    return quick.running() + slow.running();
  }

  /** Returns the longest time for which a check has been waiting for its turn. */
  long delayMillis() {
    return Math.max(quick.delayMillis(), slow.delayMillis());
  }

  private final class Probe implements Lane.Job {
    private final Prober.Target target;
    private final CheckSpec spec;

    /** Null in a probe for a peer. */
    private final @Nullable OwnedCheck check;

    private final ObjLongConsumer<ProbeResult> onEnded;
    private long stalledBeforeMillis;

    Probe(
        Prober.Target target,
        CheckSpec spec,
        @Nullable OwnedCheck check,
        ObjLongConsumer<ProbeResult> onEnded) {
      this.target = target;
      this.spec = spec;
      this.check = check;
      this.onEnded = onEnded;
    }

    @Override
    public boolean isWanted() {
      return check == null || !check.released;
    }

    @Override
    public CompletableFuture<ProbeResult> start() {
      stalledBeforeMillis = clock.stalledMillis();
      long startNanos = System.nanoTime();
      CompletableFuture<ProbeResult> probe = prober.probe(target, spec);
      var _ =
          probe.thenAccept(result ->
              listener.probed(spec.type(), label(result), System.nanoTime() - startNanos));
      return probe;
    }

    /** Discards a target's silence if this node was not listening for much of the timeout. */
    @Override
    public void onEnded(ProbeResult result, long elapsedMillis) {
      boolean hasStalled =
          clock.stalledMillis() - stalledBeforeMillis > spec.settings().timeoutMillis() / 4;
      onEnded.accept(
          hasStalled && result instanceof ProbeResult.Unanswered ? ProbeResult.STALLED : result,
          elapsedMillis);
    }
  }

  private static String label(ProbeResult result) {
    if (result instanceof ProbeResult.Completed completed) {
      return completed.health().text();
    }
    return result instanceof ProbeResult.Skipped ? CheckListener.NOT_ASKED : "critical";
  }
}
