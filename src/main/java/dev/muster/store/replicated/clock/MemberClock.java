package dev.muster.store.replicated.clock;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.muster.store.core.Command;
import dev.muster.store.core.State;
import dev.muster.store.core.Timeline;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ClusterStatus.Member;
import dev.muster.store.replicated.ReplicatedStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * One member's copy of the {@link ClusterClock}: the steady clock plus the offset of the replicated
 * {@link Timeline}.
 *
 * <p>The first leader starts the steady clock where the log ends, and stamps every entry with it.
 * The others copy it from the leader's reports, so it runs on through elections. Each report also
 * carries the sender's wall clock. If a majority of those differs from the cluster's time in the
 * same direction, the leader commits a step.
 */
public final class MemberClock implements ClusterClock {
  /** How long a majority must disagree with a time that it has confirmed before it is stepped. */
  static final long STEP_DELAY_MILLIS = 60_000;

  private static final long WARN_SKEW_MILLIS = 30_000;
  private static final long WARN_INTERVAL_MILLIS = 600_000;
  private static final long NOT_STARTED = Long.MIN_VALUE;
  private static final Logger LOG = Logger.getLogger(MemberClock.class);

  private final ReplicatedStore store;
  private final LongSupplier monotonicMillis;
  private final WallClocks wallClocks;

  /** The steady clock minus this process's monotonic clock. Written under the lock. */
  private volatile long steadyOffsetMillis = NOT_STARTED;

  /** Whether a majority has confirmed the cluster's time since this process started. */
  private volatile boolean isConfirmed;

  private long lastUndisputedMillis;
  private long nextWarningMillis;
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

  public MemberClock(String self, ReplicatedStore store) {
    this(self, store, System::currentTimeMillis, () -> NANOSECONDS.toMillis(System.nanoTime()));
  }

  MemberClock(
      String self, ReplicatedStore store, LongSupplier wallMillis, LongSupplier ticksMillis) {
    // A monotonic clock may start below zero. Shifted, it is later than a field's initial 0.
    long shiftMillis = wallMillis.getAsLong() - ticksMillis.getAsLong();
    this.store = store;
    this.monotonicMillis = () -> ticksMillis.getAsLong() + shiftMillis;
    this.wallClocks = new WallClocks(self, wallMillis, monotonicMillis);
  }

  /** Returns the cluster's time, or the median wall clock until a leader has started it. */
  @Override
  public long millis() {
    return isStarted() ? millis(store.local()) : wallClocks.medianMillis();
  }

  private long millis(State state) {
    if (!isStarted()) {
      return state.timeMillis();
    }
    long millis = monotonicMillis() + steadyOffsetMillis + offsetMillis(state);
    return state.settings().hasTimeline() ? Math.max(millis, state.timeMillis()) : millis;
  }

  @Override
  public long ageMillis(long thenMillis) {
    State state = store.local();
    return state.settings().timeline().ageMillis(thenMillis, millis(state));
  }

  @Override
  public long monotonicMillis() {
    return monotonicMillis.getAsLong();
  }

  @Override
  public @Nullable Long skewMillis(String member) {
    Long wallMillis = wallClocks.millis(member);
    return wallMillis == null ? null : wallMillis - millis();
  }

  /** Returns the time for an entry that this leader appends, after {@link #start}. */
  public long stampMillis() {
    return monotonicMillis() + steadyOffsetMillis;
  }

  /** Starts the steady clock on a leader that has not copied it from a predecessor. */
  public void start() {
    if (!isStarted()) {
      resume();
    }
  }

  /**
   * Resumes at the last entry. The time since then is unknown, and becomes a step. A new cluster
   * starts at the median wall clock.
   */
  private synchronized void resume() {
    if (isStarted()) {
      return;
    }
    State state = store.local();
    if (state.settings().hasTimeline()) {
      setSteady(state.steadyMillis());
    } else if (state.timeMillis() == 0) {
      setSteady(wallClocks.medianMillis());
    } else {
      // Without a timeline, any member's wall clock may have moved the state's time ahead.
      setSteady(Math.min(wallClocks.medianMillis(), state.timeMillis()));
    }
  }

  private void setSteady(long steadyMillis) {
    steadyOffsetMillis = steadyMillis - monotonicMillis();
  }

  /** Returns false after a start, until the cluster's time has been set to the majority's. */
  public boolean isSet(List<Member> members) {
    return isConfirmed
        || (isStarted() && wallClocks.judge(millis(), members).correctionMillis() == 0);
  }

  /** Returns the message for the other members: the wall clock, then the steady clock. */
  public byte[] report() {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(wallClocks.ownMillis())
        .putLong(isStarted() ? stampMillis() : NOT_STARTED)
        .array();
  }

  public synchronized void onReport(String member, boolean isFromLeader, byte[] report) {
    ByteBuffer bytes = ByteBuffer.wrap(report);
    wallClocks.record(member, bytes.getLong());
    long steadyMillis = bytes.getLong();
    if (steadyMillis != NOT_STARTED && (isFromLeader || !isStarted())) {
      setSteady(steadyMillis);
    }
  }

  /** Compares the clocks, and corrects the cluster's if this node leads. Does not block. */
  public synchronized void tick() {
    ClusterStatus status = store.status();
    wallClocks.retainReachable(status.members());
    if (status.isLeader()) {
      start();
    }
    if (!isStarted()) {
      return;
    }
    State state = store.local();
    long nowMillis = millis(state);
    WallClocks.Verdict verdict = wallClocks.judge(nowMillis, status.members());
    isConfirmed |= verdict.confirms();
    if (verdict.correctionMillis() == 0) {
      lastUndisputedMillis = monotonicMillis();
    }
    boolean isStepDue =
        verdict.correctionMillis() != 0
            && (!isConfirmed || monotonicMillis() - lastUndisputedMillis >= STEP_DELAY_MILLIS);
    if (status.isLeader() && state.settings().hasTimeline() && inFlight.isDone()) {
      lead(state, nowMillis, isStepDue ? verdict.correctionMillis() : 0);
    }
    if (isConfirmed) {
      warnOfSkew(status.node(), wallClocks.ownMillis() - nowMillis);
    }
  }

  private void lead(State state, long nowMillis, long stepMillis) {
    long steadyMillis = nowMillis - offsetMillis(state);
    if (steadyMillis > stampMillis()) { // The previous leader's last report arrived late.
      setSteady(steadyMillis);
    }
    if (stepMillis != 0) {
      LOG.infof(
          "Setting the cluster's time by %+d s, to the majority's clocks", stepMillis / 1_000);
      inFlight = store.submit(new Command.SetClock(steadyMillis, nowMillis + stepMillis));
    } else if (nowMillis - state.timeMillis() >= Timeline.IDLE_MILLIS_MAX) {
      inFlight = store.barrier();
    }
  }

  private void warnOfSkew(String self, long skewMillis) {
    if (Math.abs(skewMillis) > WARN_SKEW_MILLIS && monotonicMillis() >= nextWarningMillis) {
      nextWarningMillis = monotonicMillis() + WARN_INTERVAL_MILLIS;
      LOG.warnf(
          "%s: this node's clock is %d s %s the cluster's time. Synchronize the members' clocks.",
          self, Math.abs(skewMillis) / 1_000, skewMillis > 0 ? "ahead of" : "behind");
    }
  }

  private boolean isStarted() {
    return steadyOffsetMillis != NOT_STARTED;
  }

  private static long offsetMillis(State state) {
    return state.settings().timeline().offsetMillis();
  }
}
