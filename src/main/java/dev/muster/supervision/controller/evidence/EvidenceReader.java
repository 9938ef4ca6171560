package dev.muster.supervision.controller.evidence;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessLimits;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.Roster;
import dev.muster.store.core.State;
import dev.muster.supervision.controller.evidence.Member.Condition;
import dev.muster.supervision.run.Failure;
import dev.muster.supervision.run.Overrides;
import dev.muster.supervision.run.Run;
import dev.muster.supervision.run.RunItem;
import dev.muster.supervision.run.Runs;
import dev.muster.supervision.run.Use;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the runs that a trial's change affects, and how it has reached each. Use it on a worker.
 */
public final class EvidenceReader {
  private final State state;
  private final Trial trial;
  private final EvidenceRules rules;
  private final Roster roster;
  private final Set<String> changed;
  private final Runs runs;
  private final RegisteredInstance.Decoder registry;
  private final LongUnaryOperator ageMillis;
  private final TrialReaders readers;
  private final List<Failure> rejections;
  private final OtherChanges others;
  private final TrialHealth health;

  /** The clients that read the change, but have no say in it. */
  private final Set<String> unjudged = new HashSet<>();

  public EvidenceReader(
      State state,
      Trial trial,
      EvidenceRules rules,
      RegisteredInstance.Decoder registry,
      LongUnaryOperator ageMillis) {
    this.state = state;
    this.trial = trial;
    this.rules = rules;
    this.roster = trial.roster();
    this.changed = trial.revisions().keySet();
    this.runs = new Runs(state, trial.namespace(), registry);
    this.registry = registry;
    this.ageMillis = ageMillis;
    this.others = new OtherChanges(state, trial, rules);
    this.health = new TrialHealth(trial, ageMillis);
    this.readers = new TrialReaders(state, trial);
    this.rejections = Runs.failures(state, trial.namespace(), trial.revisions());
  }

  public Evidence read() {
    List<Member> members = new ArrayList<>();
    for (ClientProcess process : runs.processes().concernedBy(changed, readers.names())) {
      SortedSet<String> items = readers.changedItems(process, runs);
      if (items.isEmpty()) {
        continue;
      }
      String application =
          Objects.requireNonNullElseGet(
              process.application(), () -> application(process.client(), items));
      Run run =
          runs.of(mayBeStarting(process) ? process.asRunning() : process, application, changed);
      if (isJudged(run, application) && !isScript(process, run, application)) {
        members.add(member(run, process, application, items));
      } else {
        unjudged.add(process.client());
      }
    }
    addUnrecorded(members);
    addUnidentified(members);
    markOverriding(members);
    Map<String, Member> byClient = new HashMap<>();
    members.forEach(member -> byClient.put(member.client(), member));
    rejections.removeIf(each -> !isConclusive(each, byClient.get(each.client())));
    Set<String> deserted =
        members.stream()
            .map(each -> each.cohort().application())
            .distinct()
            .filter(this::hasLostAllInstances)
            .collect(Collectors.toSet());
    return new Evidence(members, rejections, readers.applications(), deserted);
  }

  /**
   * Returns whether an application has no instance, but had one within a day or when the canary
   * started. Its processes would otherwise be taken for workers, which need not register to pass.
   */
  private boolean hasLostAllInstances(String application) {
    if (runs.instanceCount(application) > 0) {
      return false;
    }
    Long millis = registry.lastEventMillis(state, trial.namespace(), application);
    ChangeRollout rollout = trial.rollout();
    return (millis != null && ageMillis.applyAsLong(millis) < ProcessLimits.UNOBSERVED_MILLIS)
        || (rollout != null && rollout.applications().registered().contains(application));
  }

  /**
   * Marks the members that override a changed key. A member that has ended with the change still
   * counts as one that would use the key, because the change may have ended it.
   */
  private void markOverriding(List<Member> members) {
    var overrides = new Overrides(state, trial.namespace(), trial.revisions());
    Predicate<Member> mayTry =
        each ->
            each.use() != Use.NONE
                || (each.isEligible() && !each.isEnded() && !each.run().owesFirstReport());
    Set<Cohort> withUsers =
        members.stream()
            .filter(mayTry.and(each -> !overrides.includes(each.run())))
            .map(Member::cohort)
            .collect(Collectors.toSet());
    members.replaceAll(each ->
        overrides.includes(each.run())
            ? each.with(
                withUsers.contains(each.cohort())
                    ? Member.Overriding.UNLIKE_OTHERS
                    : Member.Overriding.LIKE_ALL)
            : each);
  }

  /** A client that has only read gets as much time to register as a silent process has to end. */
  private boolean mayBeStarting(ClientProcess process) {
    Long readMillis = process.singleReadMillis();
    return readMillis != null && ageMillis.applyAsLong(readMillis) < ProcessLimits.SILENCE_MILLIS;
  }

  /**
   * Returns whether a client that has only read is left out of the trial. If its application
   * registers, it stays in, because it may be a process that cannot start. It can then fail the
   * change, but cannot pass it without an instance.
   */
  private boolean isScript(ClientProcess process, Run run, String application) {
    if (process.singleReadMillis() == null || !process.isEnded()) {
      return false;
    } else if (run.isRegistered()) {
      return true; // Its name points to an instance that ran long before the read.
    }
    return runs.instanceCount(application) == 0 && !hasLostAllInstances(application);
  }

  /** A reader is judged only if its application has no better process, and causes no rollback. */
  private boolean isJudged(Run run, String application) {
    return !run.isReader()
        || runs.processes().ofApplication(application).stream()
            .noneMatch(each -> each.identity().isRegistrar());
  }

  /** Returns whether a rejection needs no retest, because the process was well until the change. */
  private boolean isConclusive(Failure rejection, @Nullable Member member) {
    if (member == null) {
      return !rules.needsProof() && !unjudged.contains(rejection.client());
    } else if (rules.needsProof() && member.run().isReader()) {
      return false;
    } else if (!trial.plan().hasSteps()) {
      return true; // An operator runs this rollout by hand, and no step could repeat a start.
    }
    List<ClientProcess> records = runs.processes().ofClient(member.client());
    // A deletion has no revision of its own, so its rejection is reported on an earlier item.
    boolean wasRejecting =
        !trial.deletions().containsAll(member.items())
            && records.stream().map(runs::of).anyMatch(others::rejectsEarlier);
    boolean wasRunning =
        !records.isEmpty()
            && member.exposure().startMillis() == null
            && member.condition() != Condition.ALREADY_CRITICAL;
    return !wasRejecting && !rejection.isFailedStart() && (wasRunning || !rules.needsProof());
  }

  private Member member(
      Run run, ClientProcess process, String application, SortedSet<String> items) {
    Recipient recipient = run.recipient();
    Cohort cohort =
        run.spec() == null
            ? Cohort.ofItems(application, items)
            : Cohort.ofProfiles(application, run.spec().profiles(), run.readsOnce());
    boolean isTargeted = trial.targets(recipient);
    Use use = use(run, process, items, isTargeted);
    // The recorded address and labels may differ from those of the request that got the canary.
    boolean mayBeTargeted =
        use != Use.NONE
            && !rules.othersKeepChange()
            && trial.plan().status() != RolloutStatus.HALTED
            && !roster.has(Phase.WITHDRAWN)
            && (!trial.plan().isCounted() || !trial.plan().audience().addresses().isEmpty());
    boolean isServed = isTargeted || mayBeTargeted;
    Member.Restart restart = restart(run, cohort, use, isServed);
    Retest retest = trial.retest(cohort);
    var exposure =
        new Member.Exposure(
            isServed || restart == Member.Restart.REMOVES_CHANGE,
            health.triedMillis(run.client()),
            startMillis(run, retest, isTargeted && use != Use.NONE),
            use,
            restart,
            (retest == null || !retest.awaitsResult()) && others.hasNewer(run),
            retest == null
                ? Long.MAX_VALUE
                : others.publicationMillis(run).map(ageMillis).reduce(Long.MAX_VALUE, Math::min));
    return member(run, cohort, items, trial.plan().audience().admits(recipient.labels()), exposure);
  }

  private Member member(
      Run run,
      Cohort cohort,
      SortedSet<String> items,
      boolean isEligible,
      Member.Exposure exposure) {
    Member.Origin origin = Member.Origin.NEW;
    if (run.start().revision() < trial.revision()) {
      origin =
          others.runsAbandonedCanary(run)
              ? Member.Origin.ABANDONED_CANARY
              : Member.Origin.PUBLISHED;
    }
    return new Member(
        run,
        cohort,
        items,
        isEligible,
        origin,
        exposure,
        health.condition(run, cohort),
        health.criticalMillis(run),
        Member.Overriding.NO);
  }

  /** Returns when a run started with the change, or null if it ran before it got it. */
  private @Nullable Long startMillis(Run run, @Nullable Retest retest, boolean hasChange) {
    Roster.Entry entry = roster.canaries().get(run.client());
    if (entry != null) {
      return entry.startedIn() == null ? null : entry.sinceMillis();
    }
    boolean startedLater =
        run.start().revision() > trial.revision()
            && (retest == null || !retest.clients().contains(run.client()));
    return hasChange && (run.readsOnce() || startedLater) ? trial.sinceMillis() : null;
  }

  private Use use(Run run, ClientProcess process, SortedSet<String> items, boolean isTargeted) {
    Use use = run.use(trial.revisionsOf(items));
    if (use == Use.NONE && isTargeted && trial.deletions().containsAll(items)) {
      return useOfDeletions(run, process, items);
    } else if (use == Use.RECEIVED && run.readsOnce() && others.isOutdated(run)) {
      return Use.NEEDS_RESTART;
    } else if (use == Use.UNCONFIRMED
        && !isTargeted
        && run.start().revision() > trial.firstRevision()
        && awaitsRestartWithoutChange(run)) {
      // The change was withdrawn during its start, so its first report was on the other content.
      return Use.APPLIED;
    }
    return use;
  }

  /**
   * A deleted item has no revision to deliver. A process has received the deletion when its layers
   * lack the item, and it reports a failure or a needed restart on one of the others.
   */
  private Use useOfDeletions(Run run, ClientProcess process, SortedSet<String> items) {
    if (run.spec() == null) {
      return Use.RECEIVED; // Its watch of the item has ended with "not found".
    }
    long triedMillis = health.triedMillis(run.client());
    for (RunItem layer : run.layers()) {
      long published = Configs.revision(state, Configs.path(trial.namespace(), layer.name()));
      Failure failure = layer.find(published).map(RunItem.Receipt::failure).orElse(null);
      if (failure != null && ageMillis.applyAsLong(failure.millis()) <= triedMillis) {
        rejections.add(failure.about(items.first()));
        return Use.REJECTED;
      }
    }
    if (process.items().anyMatch(item -> items.contains(item))) {
      return Use.NONE;
    }
    return run.start().revision() < trial.revision()
            && run.has(run.items().keySet(), RunItem::isPutOff)
        ? Use.NEEDS_RESTART
        : Use.RECEIVED;
  }

  private Member.Restart restart(Run run, Cohort cohort, Use use, boolean isServed) {
    if (!isServed && keepsChange(run, cohort, use)) {
      return Member.Restart.REMOVES_CHANGE;
    }
    boolean hasPutOffDeletion = use == Use.NEEDS_RESTART && !run.has(changed, RunItem::isPutOff);
    Set<String> reported = hasPutOffDeletion ? run.items().keySet() : changed;
    if (run.has(reported, RunItem::needsBuild)) {
      return Member.Restart.INSUFFICIENT;
    }
    return run.has(reported, RunItem::isPutOff)
        ? Member.Restart.APPLIES_LATEST
        : Member.Restart.UNNEEDED;
  }

  /** Returns whether a run that is not served the change has started with it, and still runs it. */
  private boolean keepsChange(Run run, Cohort cohort, Use use) {
    if (run.readsOnce()) {
      return use != Use.NONE;
    }
    // An older process that has applied a live change may await a restart for an earlier one.
    boolean hasStartedWithIt =
        trial.needsStart(cohort) || run.start().revision() > trial.firstRevision();
    return use.isInUse() && hasStartedWithIt && awaitsRestartWithoutChange(run);
  }

  /**
   * Returns whether a run needs a restart for what it is served instead of the change. The loss of
   * an added item can only be reported on another one.
   */
  private boolean awaitsRestartWithoutChange(Run run) {
    return run.has(trial.additions().isEmpty() ? changed : run.items().keySet(), RunItem::isPutOff);
  }

  /** Adds the clients whose process record is still being written. */
  private void addUnrecorded(List<Member> members) {
    Set<String> known = new HashSet<>(unjudged);
    members.forEach(member -> known.add(member.client()));
    roster
        .canaries()
        .forEach((client, entry) -> {
          Cohort cohort = entry.startedIn();
          if (cohort != null && known.add(client)) {
            SortedSet<String> items = readers.itemsOf(cohort.application());
            members.add(unrecorded(client, cohort, items, entry.sinceMillis()));
          }
        });
    for (String client :
        changed.stream().flatMap(item -> runs.recipients(item).stream()).toList()) {
      if (known.add(client) && isNewCanary(client)) {
        SortedSet<String> items = runs.received(client, changed);
        members.add(
            unrecorded(client, Cohort.ofItems(application(client, items), items), items, null));
      }
    }
  }

  /** Most such clients have ended long ago, so this does not search for their application. */
  private boolean isNewCanary(String client) {
    Run run = runs.ofUnrecorded(client, "", changed);
    return run.use(trial.revisions()) != Use.NONE
        && run.has(
            changed,
            item -> ageMillis.applyAsLong(item.last().millis()) < ProcessLimits.OWN_SILENCE_MILLIS);
  }

  /** A client that has taken a seat is in its start, so its report is awaited. */
  private Member unrecorded(
      String client, Cohort cohort, SortedSet<String> items, @Nullable Long startMillis) {
    Run run = runs.ofUnrecorded(client, cohort.application(), changed);
    Use use = run.use(trial.revisionsOf(items));
    boolean isCanary =
        rules.othersKeepChange() ? startMillis == null : use != Use.NONE || startMillis != null;
    var exposure =
        Member.Exposure.ofUnrecorded(
            isCanary,
            health.triedMillis(client),
            startMillis,
            use == Use.RECEIVED && startMillis != null ? Use.UNCONFIRMED : use);
    return member(run, cohort, items, false, exposure);
  }

  /**
   * Adds the instances that have no known client, if the plan targets their address or they are all
   * that is known of an application whose own file changes. They may have read it long ago.
   */
  private void addUnidentified(List<Member> members) {
    Set<String> known = new HashSet<>();
    Set<String> joined = new HashSet<>();
    for (Member member : members) {
      known.add(member.cohort().application());
      member.run().health().registrations().forEach(joined::add);
    }
    Set<String> owners = new TreeSet<>(Set.of(trial.plan().service()));
    changed.stream().map(readers::of).filter(names -> names.size() == 1).forEach(owners::addAll);
    Set<String> candidates = new TreeSet<>(owners);
    if (!trial.plan().audience().addresses().isEmpty()) {
      candidates.addAll(readers.names());
    }
    for (String application : candidates) {
      boolean isUnknown =
          owners.contains(application)
              && !known.contains(application)
              && runs.processes().ofApplication(application).isEmpty()
              && (readers.names().contains(application) || readers.names().isEmpty());
      for (Run run : runs.ofUnjoined(application)) {
        boolean isTargeted =
            trial.plan().audience().includesAddress(run.address()) && !roster.has(Phase.WITHDRAWN);
        if ((isUnknown || isTargeted) && run.health().registrations().allMatch(joined::add)) {
          var exposure =
              Member.Exposure.ofUnrecorded(
                  isTargeted,
                  health.triedMillis(run.client()),
                  null,
                  isTargeted ? Use.UNCONFIRMED : Use.NONE);
          Cohort cohort = Cohort.unidentified(application);
          members.add(member(run, cohort, readers.itemsOf(application), isUnknown, exposure));
        }
      }
    }
  }

  /** Finds the application of a client that names none and has no instance. */
  private String application(String client, Set<String> items) {
    Set<String> candidates = new TreeSet<>();
    items.forEach(item -> candidates.addAll(readers.of(item)));
    candidates.remove(Cohort.UNKNOWN_APPLICATION);
    if (candidates.isEmpty() && !trial.plan().service().isEmpty()) {
      return trial.plan().service();
    }
    return candidates.stream()
        .filter(name -> candidates.size() == 1 || runs.isKnownToRun(client, name))
        .findFirst()
        .orElse(Cohort.UNKNOWN_APPLICATION);
  }
}
