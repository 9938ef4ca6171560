package dev.muster.supervision.restarter;

import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Consent;
import dev.muster.config.restart.Hold;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.Progress;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.Target;
import dev.muster.config.restart.Update.Goal;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.restarter.RollingUpdate.Replica;
import dev.muster.supervision.restarter.RollingUpdate.Service;
import dev.muster.supervision.run.Run;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Withdraws and grants the permits of one application and profile in one round. A process needs the
 * agreement of the {@link Gates} and of the {@link RollingUpdate} from its permit until its exit,
 * and the first one for a change also that of the {@link Spread}.
 */
final class Restarter {

  /** The part of a change that needs no restart gets this time to fail first. */
  private static final long FIRST_DELAY_MILLIS = TrialTimes.FIRST_COUNTS_MILLIS;

  /**
   * The next record of a group.
   *
   * @param granted the new permits in the record
   * @param rollout the one in which their successors need a seat, or null
   */
  record Step(RestartRecord record, List<Permit> granted, @Nullable ChangeRollout rollout) {}

  private final Ledger ledger;
  private final Group group;
  private final Gates gates;
  private final Spread spread;
  private final int pending;
  private final List<Permit> permits;
  private final Map<String, GroupRun> outdated = new LinkedHashMap<>();
  private @Nullable Goal goal;

  Restarter(Ledger ledger, Gates gates, Spread spread) {
    this.ledger = ledger;
    this.group = ledger.group();
    this.gates = gates;
    this.spread = spread;
    this.pending = ledger.pending();
    this.permits = new ArrayList<>(ledger.update().permits());
    this.goal = ledger.update().goal();
    group.select(each -> each.need() != null).stream()
        .sorted(order(ledger.update().broken()))
        .forEach(each -> outdated.put(each.client(), each));
  }

  /** The oldest process has the longest proof that it works, so it stays until the end. */
  private static Comparator<GroupRun> order(List<String> broken) {
    return Comparator.comparing(Restarter::need, Need.ORDER)
        .thenComparing(each -> !broken.contains(each.client()))
        .thenComparing(GroupRun::serves)
        .thenComparing(each -> each.run().says(Consent::holdsLocks))
        .thenComparingLong(each -> -each.run().start().revision())
        .thenComparing(GroupRun::client);
  }

  private static Need need(GroupRun outdated) {
    return Objects.requireNonNull(outdated.need());
  }

  /** Decides in the state of a revision. */
  Step decide(long revision) {
    withdraw();
    List<Permit> granted = new ArrayList<>();
    ChangeRollout rollout = null;
    for (GroupRun next = next(); next != null; next = next()) {
      Need need = need(next);
      if (!hasEntered()) {
        spread.enter(need.target());
      }
      Run run = next.run();
      String id = Objects.requireNonNull(run.consent()).run();
      long nowMillis = ledger.clock().millis();
      granted.add(
          new Permit(run.client(), id, run.name(), revision, nowMillis, run.isRegistered(), false));
      permits.add(granted.get(granted.size() - 1));
      goal = new Goal(need.target(), group.reading().values(), need.judgesRequests());
      rollout = need.rollout();
    }
    var after = new Ledger(group, ledger.update().withPermits(goal, permits), ledger.clock());
    Set<String> holders = holders();
    List<GroupRun> waiting =
        outdated.values().stream().filter(each -> !holders.contains(each.client())).toList();
    Progress progress =
        new ProgressReport(after, gates, policy())
            .of(waiting, waiting.isEmpty() ? null : obstacle(waiting.get(0)));
    return new Step(group.record().with(progress, after.update(), group.past()), granted, rollout);
  }

  /** Withdraws the newest permits first, because each one that goes may justify the others. */
  private void withdraw() {
    RollingUpdate policy = policy();
    for (int i = permits.size() - 1; i >= 0; i--) {
      Permit permit = permits.get(i);
      if (!permit.used() && !mayExit(group.select(each -> each.holds(permit)).get(0), policy)) {
        permits.remove(i);
        policy = policy();
      }
    }
  }

  private boolean mayExit(GroupRun holder, RollingUpdate policy) {
    Need need = holder.need();
    // Its report on a further change may be under way.
    boolean isWanted =
        need == null
            ? holder.uptake().result() == Uptake.Result.UNREPORTED && gates.paused() == null
            : sharesGoal(need) && gates.hold(group, holder, need) == null;
    return isWanted && policy.hold(replica(holder, true)) == null;
  }

  /** All permits have one purpose, and a canary's belongs to the rollout that has its seat. */
  private boolean sharesGoal(Need need) {
    Target granted = permits.isEmpty() || goal == null ? need.target() : goal.target();
    return granted.is(need.target().purpose())
        && (need.rollout() == null || granted.revision() == need.target().revision());
  }

  /** Returns the run that gets the next permit, or null. */
  private @Nullable GroupRun next() {
    Set<String> holders = holders();
    List<Replica> allowed =
        outdated.values().stream()
            .filter(each -> !holders.contains(each.client()) && gate(each) == null)
            .map(each -> replica(each, false))
            .toList();
    List<Replica> next = allowed.isEmpty() ? allowed : policy().next(allowed);
    return next.isEmpty() ? null : outdated.get(next.get(0).client());
  }

  /** Returns what keeps a run from a permit, apart from the rules of the rolling update. */
  private @Nullable Status gate(GroupRun run) {
    Need need = need(run);
    Status gate = gates.hold(group, run, need);
    if (gate == null && !hasEntered()) {
      gate = spread.hold(group.record(), run, need);
    }
    RestartRecord.Past past = group.past();
    boolean isEarly =
        run.serves()
            && past != null
            && ledger.clock().ageMillis(past.untilMillis()) < FIRST_DELAY_MILLIS;
    return gate == null && (isEarly || !sharesGoal(need))
        ? Status.running(null, ReasonKind.RESTARTS_SOON.of())
        : gate;
  }

  private boolean hasEntered() {
    return !permits.isEmpty() || pending > 0 || ledger.hasPassed();
  }

  /** Returns what holds a run. A single process is left to a person, whatever else holds it. */
  private ProgressReport.Obstacle obstacle(GroupRun run) {
    Hold rule = policy().hold(replica(run, false));
    return new ProgressReport.Obstacle(rule == Hold.CONSENT ? null : gate(run), rule);
  }

  private Set<String> holders() {
    return permits.stream()
        .filter(each -> !each.used())
        .map(Permit::client)
        .collect(Collectors.toSet());
  }

  private RollingUpdate policy() {
    Set<String> holders = holders();
    int size = ledger.update().size();
    return new RollingUpdate(
        size,
        pending,
        RollingUpdate.tenthOf(size),
        group.select(GroupRun::isRunning).stream()
            .map(each -> replica(each, holders.contains(each.client())))
            .toList());
  }

  private Replica replica(GroupRun run, boolean hasPermit) {
    Goal current = group.goal();
    Service service;
    if (current != null
        && ledger.hasPassed()
        && !group.isInDoubt()
        && group.proves(run, current.target())) {
      service = Service.PASSED;
    } else if (run.isAvailable()) {
      service = Service.AVAILABLE;
    } else {
      service = run.serves() ? Service.SERVING : Service.DOWN;
    }
    return new Replica(
        run.client(),
        service,
        run.isReady() && run.serves(),
        hasPermit,
        run.run().says(Consent::single),
        run.run().isRegistered());
  }
}
