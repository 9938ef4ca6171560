package dev.muster.config.controller.evidence;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessLimits;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.application.process.Processes;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.controller.evidence.Member.Condition;
import dev.muster.config.controller.evidence.Member.Use;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.item.Configs;
import dev.muster.config.restart.Consent;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.Roster;
import dev.muster.store.core.Feature;
import dev.muster.store.core.State;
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
import org.jspecify.annotations.Nullable;

/**
 * Joins the records of processes, deliveries and instances into the {@link Evidence} of one trial.
 * It visits all of the namespace's processes, so use it on a worker.
 */
public final class EvidenceReader {

  /** How Muster's own clients begin the report of a start that has failed for any reason. */
  private static final String FAILED_START = "The application failed to start";

  private final State state;
  private final String namespace;
  private final Trial trial;
  private final EvidenceRules rules;
  private final Roster roster;
  private final Processes processes;
  private final LongUnaryOperator ageMillis;
  private final TrialReaders readers;
  private final TrialDeliveries deliveries;
  private final List<Rejection> rejections;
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
    this.namespace = trial.namespace();
    this.trial = trial;
    this.rules = rules;
    this.roster = trial.roster();
    this.processes = Processes.of(state, namespace, registry);
    this.ageMillis = ageMillis;
    this.others = new OtherChanges(state, trial, rules);
    this.health = new TrialHealth(trial, ageMillis);
    this.readers = new TrialReaders(state, trial);
    this.deliveries = new TrialDeliveries(state, trial);
    this.rejections = Evidence.rejections(state, namespace, trial.revisions());
  }

  public Evidence read() {
    List<Member> members = new ArrayList<>();
    for (ClientProcess process : processes.all()) {
      SortedSet<String> items = readers.changedItems(process, deliveries);
      if (items.isEmpty()) {
        continue;
      }
      if (isJudged(process)) {
        members.add(member(process, items));
      } else {
        unjudged.add(process.client());
      }
    }
    addUnrecorded(members);
    addUnidentified(members);
    Map<String, Member> byClient = new HashMap<>();
    members.forEach(member -> byClient.put(member.client(), member));
    rejections.removeIf(each -> !isConclusive(each, byClient.get(each.client())));
    return new Evidence(members, rejections, readers.applications());
  }

  /** A reader is judged only if its application has no better process, and causes no rollback. */
  private boolean isJudged(ClientProcess process) {
    if (!process.identity().isReader() || !process.instances().isEmpty()) {
      return true;
    }
    String application =
        Objects.requireNonNullElseGet(
            process.application(),
            () -> application(process.client(), deliveries.items(process.client())));
    return processes.ofApplication(application).stream()
        .noneMatch(each -> each.identity().isRegistrar());
  }

  /** Returns whether a rejection needs no retest, because the process was well until the change. */
  private boolean isConclusive(Rejection rejection, @Nullable Member member) {
    if (member == null) {
      return !rules.needsProof() && !unjudged.contains(rejection.client());
    } else if (rules.needsProof() && member.traits().isReader()) {
      return false;
    } else if (!trial.plan().hasSteps()) {
      return true; // An operator runs this rollout by hand, and no step could repeat a start.
    }
    List<ClientProcess> records = processes.ofClient(member.client());
    // A deletion has no revision of its own, so its rejection is reported on an earlier item.
    boolean wasRejecting =
        !trial.deletions().containsAll(member.items())
            && records.stream().anyMatch(others::rejectsEarlier);
    boolean wasRunning =
        !records.isEmpty()
            && member.exposure().startMillis() == null
            && member.condition() != Condition.ALREADY_CRITICAL;
    return !wasRejecting
        && !rejection.detail().startsWith(FAILED_START)
        && (wasRunning || !rules.needsProof());
  }

  private Member member(ClientProcess process, SortedSet<String> items) {
    Identity identity = process.identity();
    String client = identity.client();
    boolean readsOnce = identity.kind() == Kind.READS_ONCE;
    ClientSpec spec = readers.specs(process).findFirst().orElse(null);
    String application =
        Objects.requireNonNullElseGet(process.application(), () -> application(client, items));
    Cohort cohort =
        spec == null
            ? Cohort.ofItems(application, items)
            : Cohort.ofProfiles(application, spec.profiles(), readsOnce);
    boolean isTargeted =
        trial.targets(new Recipient(client, identity.address(), identity.labels()));

    Result result = deliveries.result(client, items);
    if (readsOnce && result != Result.FAILED) {
      Result held = others.isOutdated(process) ? Result.NEEDS_RESTART : Result.RECEIVED;
      result = holdsChange(process) ? held : null; // It may have restarted without it.
    }
    Use use =
        use(
            result,
            identity.kind() == Kind.OWN && (spec != null || deliveries.hasReported(client)));
    if (result == null && isTargeted && trial.deletions().containsAll(items)) {
      use = useOfDeletions(process, items, spec != null);
    } else if (use == Use.APPLIED && deliveries.isOverridden(client)) {
      use = Use.OVERRIDDEN;
    } else if (use == Use.UNCONFIRMED
        && !isTargeted
        && process.createdRevision() > trial.firstRevision()
        && deliveries.awaitsRestartWithoutChange(process)) {
      // The change was withdrawn during its start, so its first report was on the other content.
      use = Use.APPLIED;
    }
    // The recorded address and labels may differ from those of the request that got the canary.
    boolean mayBeTargeted =
        use != Use.NONE
            && !rules.othersKeepChange()
            && trial.plan().status() != RolloutStatus.HALTED
            && !roster.has(Phase.WITHDRAWN)
            && (!trial.plan().isCounted() || !trial.plan().audience().addresses().isEmpty());
    boolean isServed = isTargeted || mayBeTargeted;
    Member.Restart restart = restart(process, cohort, use, isServed);
    boolean isCanary = isServed || restart == Member.Restart.REMOVES_CHANGE;
    Retest retest = trial.retest(cohort);
    boolean startedLater =
        process.createdRevision() > trial.revision()
            && (retest == null || !retest.clients().contains(client));

    Roster.Entry entry = roster.canaries().get(client);
    Long startMillis =
        entry != null && entry.startedIn() != null ? Long.valueOf(entry.sinceMillis()) : null;
    if (entry == null && isTargeted && use != Use.NONE && (readsOnce || startedLater)) {
      startMillis = trial.sinceMillis();
    }
    List<RegisteredInstance> instances =
        process.instances().isEmpty() && !process.isEnded()
            ? processes.instancesOf(client, application)
            : process.instances();
    boolean owesReport =
        identity.kind() == Kind.OWN
            && spec != null
            && deliveries.clients().contains(client)
            && !deliveries.hasReported(client);
    Condition condition =
        instances.isEmpty() && owesReport
            ? Condition.UNREPORTED
            : health.condition(client, cohort, instances);
    Member.Vitals vitals =
        health.vitals(
            processes.isAmbiguous(process) ? Condition.AMBIGUOUS : condition,
            process.isEnded(),
            instances);
    Consent.Stored consent =
        condition == Condition.UNREGISTERED && !process.isEnded()
            ? trial.restarts().all().consent(application, client)
            : null;
    return new Member(
        client,
        cohort,
        items,
        new Member.Traits(
            trial.plan().audience().admits(identity.labels()),
            readsOnce,
            identity.isReader() && instances.isEmpty(),
            process.createdRevision() < trial.revision(),
            deliveries.runsAbandonedCanary(client),
            identity.address()),
        new Member.Exposure(
            isCanary,
            health.triedMillis(client),
            startMillis,
            result,
            use,
            restart,
            (retest == null || !retest.awaitsResult()) && others.hasNewer(process),
            retest == null
                ? Long.MAX_VALUE
                : others
                    .publicationMillis(process)
                    .map(ageMillis)
                    .reduce(Long.MAX_VALUE, Math::min)),
        consent == null ? vitals : health.ofConsent(client, cohort, consent));
  }

  private Member.Restart restart(ClientProcess process, Cohort cohort, Use use, boolean isServed) {
    if (!isServed && keepsChange(process, cohort, use)) {
      return Member.Restart.REMOVES_CHANGE;
    } else if (deliveries.needsBuild(process.client())) {
      return Member.Restart.INSUFFICIENT;
    }
    return deliveries.awaitsRestart(process.client())
        ? Member.Restart.APPLIES_LATEST
        : Member.Restart.UNNEEDED;
  }

  /**
   * Returns whether a process that is not served the change has started with it, and still runs it.
   */
  private boolean keepsChange(ClientProcess process, Cohort cohort, Use use) {
    if (process.identity().kind() == Kind.READS_ONCE) {
      return use != Use.NONE;
    }
    // An older process that has applied a live change may await a restart for an earlier one.
    boolean hasStartedWithIt =
        trial.needsStart(cohort) || process.createdRevision() > trial.firstRevision();
    return use.isInUse() && hasStartedWithIt && deliveries.awaitsRestartWithoutChange(process);
  }

  private boolean holdsChange(ClientProcess process) {
    return process
        .readings()
        .flatMap(reading -> reading.revisions().entrySet().stream())
        .anyMatch(held -> held.getValue().equals(trial.revisions().get(held.getKey())));
  }

  /**
   * A deleted item has no revision to deliver. A process has received the deletion when its layers
   * lack the item, and it reports a failure on one of the others.
   */
  private Use useOfDeletions(ClientProcess process, SortedSet<String> items, boolean isEffective) {
    if (!isEffective) {
      return Use.RECEIVED; // Its watch of the item has ended with "not found".
    }
    long triedMillis = health.triedMillis(process.client());
    for (String layer : process.items().distinct().toList()) {
      long revision = Configs.revision(state, Configs.path(namespace, layer));
      for (DeliveryRecord report : Deliveries.failures(state, namespace, layer, revision)) {
        if (report.client().equals(process.client())
            && ageMillis.applyAsLong(report.millis()) <= triedMillis) {
          rejections.add(Rejection.of(report, items.first()));
          return Use.REJECTED;
        }
      }
    }
    return process.items().anyMatch(item -> items.contains(item)) ? Use.NONE : Use.RECEIVED;
  }

  /**
   * Adds the clients that have no process record: those whose record is still being written, and
   * all clients while a member of the cluster is too old for such records.
   */
  private void addUnrecorded(List<Member> members) {
    boolean hasRecords = state.settings().has(Feature.PROCESSES);
    Set<String> recorded = new HashSet<>(unjudged);
    members.forEach(member -> recorded.add(member.client()));
    roster
        .canaries()
        .forEach(
            (client, entry) -> {
              Cohort cohort = entry.startedIn();
              if (cohort != null && recorded.add(client)) {
                members.add(
                    unrecorded(
                        client,
                        cohort,
                        readers.itemsOf(cohort.application()),
                        entry.sinceMillis()));
              }
            });
    for (String client : deliveries.clients()) {
      if (recorded.contains(client)) {
        continue;
      }
      boolean isNewCanary =
          deliveries.result(client, trial.revisions().keySet()) != null
              && deliveries.ageMillis(client, ageMillis) < ProcessLimits.OWN_SILENCE_MILLIS;
      if (!hasRecords || isNewCanary) {
        SortedSet<String> items = deliveries.items(client);
        members.add(
            unrecorded(client, Cohort.ofItems(application(client, items), items), items, null));
      }
    }
  }

  private Member unrecorded(
      String client, Cohort cohort, SortedSet<String> items, @Nullable Long startMillis) {
    Result result = deliveries.result(client, items);
    List<RegisteredInstance> instances = processes.instancesOf(client, cohort.application());
    boolean isCanary =
        rules.othersKeepChange() ? startMillis == null : result != null || startMillis != null;
    Use use = use(result, startMillis != null || deliveries.hasReported(client));
    return new Member(
        client,
        cohort,
        items,
        new Member.Traits(false, false, false, false, false, ""),
        new Member.Exposure(
            isCanary,
            health.triedMillis(client),
            startMillis,
            result,
            use,
            Member.Restart.UNNEEDED,
            false,
            Long.MAX_VALUE),
        health.vitals(health.condition(client, cohort, instances), false, instances));
  }

  /**
   * Adds the instances that have no known client, if the plan targets their address or they are all
   * that is known of an application whose own file changes. They may have read it long ago.
   */
  private void addUnidentified(List<Member> members) {
    Set<String> known = new HashSet<>();
    Set<RegisteredInstance> joined = new HashSet<>();
    for (Member member : members) {
      known.add(member.cohort().application());
      joined.addAll(member.instances());
    }
    Set<String> owners = new TreeSet<>(Set.of(trial.plan().service()));
    trial.items().stream()
        .map(readers::of)
        .filter(names -> names.size() == 1)
        .forEach(owners::addAll);
    Set<String> candidates = new TreeSet<>(owners);
    if (!trial.plan().audience().addresses().isEmpty()) {
      candidates.addAll(readers.names());
    }
    for (String application : candidates) {
      boolean isUnknown =
          owners.contains(application)
              && !known.contains(application)
              && processes.ofApplication(application).isEmpty()
              && (readers.names().contains(application) || readers.names().isEmpty());
      for (RegisteredInstance instance : processes.unjoined(application)) {
        boolean isTargeted =
            trial.plan().audience().includesAddress(instance.address())
                && !roster.has(Phase.WITHDRAWN);
        if ((isUnknown || isTargeted) && joined.add(instance)) {
          members.add(unidentified(application, instance, isTargeted, isUnknown));
        }
      }
    }
  }

  private Member unidentified(
      String application, RegisteredInstance instance, boolean isTargeted, boolean isEligible) {
    Cohort cohort = Cohort.unidentified(application);
    Use use = isTargeted ? Use.UNCONFIRMED : Use.NONE;
    return new Member(
        instance.id(),
        cohort,
        readers.itemsOf(application),
        new Member.Traits(
            isEligible,
            true,
            false,
            instance.createdRevision() < trial.revision(),
            false,
            instance.address()),
        new Member.Exposure(
            isTargeted,
            health.triedMillis(instance.id()),
            null,
            null,
            use,
            Member.Restart.UNNEEDED,
            false,
            Long.MAX_VALUE),
        health.vitals(
            health.condition(instance.id(), cohort, List.of(instance)), false, List.of(instance)));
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
        .filter(
            name ->
                candidates.size() == 1
                    || processes.applicationsOf(client).contains(name)
                    || !processes.instancesOf(client, name).isEmpty())
        .findFirst()
        .orElse(Cohort.UNKNOWN_APPLICATION);
  }

  private static Use use(@Nullable Result result, boolean reports) {
    if (result == null) {
      return Use.NONE;
    }
    return switch (result) {
      case RECEIVED -> reports ? Use.UNCONFIRMED : Use.RECEIVED;
      case APPLIED -> Use.APPLIED;
      case NEEDS_RESTART -> Use.NEEDS_RESTART;
      case FAILED -> Use.REJECTED;
    };
  }
}
