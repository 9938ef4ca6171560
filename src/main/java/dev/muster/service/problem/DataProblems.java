package dev.muster.service.problem;

import dev.muster.config.application.process.Processes;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.change.source.Overtaking;
import dev.muster.config.delivery.DeliveryQuota;
import dev.muster.config.history.Releases;
import dev.muster.config.history.UnfinishedChange;
import dev.muster.config.item.Configs;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.discovery.history.ServiceRecord;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.protection.Zones;
import dev.muster.discovery.registration.HostMaintenance;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.supervision.run.Rejections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the problems of quotas, services and changes in one state. Single-use. */
final class DataProblems {
  private static final double USED_SHARE_MAX = 0.8;
  private static final long WAIT_MILLIS_MAX = Duration.ofMinutes(15).toMillis();

  /** How long a failed bake time is listed, because an operator may decide to keep the change. */
  private static final long FAILED_BAKE_MILLIS = Duration.ofHours(1).toMillis();

  /** A change that is published in batches has stopped if it writes none for this long. */
  private static final long BATCH_PAUSE_MILLIS_MAX = Duration.ofSeconds(30).toMillis();

  private final ReplicatedStore store;
  private final State state;
  private final List<Finding> found = new ArrayList<>();

  /**
   * Since when each rollout waits at its step. The stored time alone would start again with each
   * new canary or reason, so a scan takes over the times of the previous one.
   */
  final Map<Step, Long> waitingSinceMillis = new HashMap<>();

  record Step(Path rollout, long revision, int percent) {}

  DataProblems(ReplicatedStore store, State state) {
    this.store = store;
    this.state = state;
  }

  List<Finding> find(Map<Step, Long> earlierWaits) {
    long capacity = store.capacityBytes();
    long used = state.tree().root().subtreeBytes();
    if (used >= USED_SHARE_MAX * capacity) {
      found.add(ProblemKind.DATA_NEAR_LIMIT.at("", "", 100 * used / capacity));
    }
    if (Processes.freeBytes(state, capacity) <= 0 || DeliveryQuota.dropsFailures(state, capacity)) {
      found.add(ProblemKind.RECORDS_DROPPED.at("", "", ""));
    }
    for (String zone : state.tree().children(Zones.PROTECTED).keySet()) {
      found.add(ProblemKind.ZONE_PROTECTED.at("", zone, ""));
    }
    for (String host : state.tree().children(HostMaintenance.ALL).keySet()) {
      String reason = Objects.toString(HostMaintenance.maintenanceReason(state, host), "");
      found.add(ProblemKind.HOST_MAINTENANCE.at("", host, reason));
    }
    state.tree().children(NamespaceNodes.ALL).forEach(this::addNamespace);
    ChangeRollout.listAll(state).forEach(rollout -> addRollout(rollout, earlierWaits));
    for (var rejection : Rejections.find(store, state, new RegisteredInstances())) {
      var first = rejection.failures().get(0);
      String detail = first.client() + ": " + first.detail();
      Finding problem = ProblemKind.CONFIG_REJECTED.at(rejection.namespace(), "", detail);
      var release = Releases.latest(state, rejection.namespace(), rejection.item());
      found.add(
          problem
              .ofChange(List.of(rejection.item()), 0)
              .affecting(rejection.applications())
              .with(release == null ? null : Clues.proving(release.revision(), release.millis())));
    }
    return found;
  }

  private void addNamespace(String name, Node node) {
    Node configs = state.tree().find(NamespaceNodes.configs(name));
    int items = configs == null ? 0 : Configs.count(configs);
    var services = state.tree().children(NamespaceNodes.services(name));
    long instances = services.values().stream().mapToLong(InstanceKey::count).sum();
    NamespaceQuota quota = NamespaceQuota.of(node);
    addQuota(name, "itemsMax", items, quota.itemsMax());
    addQuota(name, "bytesMax", NamespaceQuota.usedBytes(state, name), quota.bytesMax());
    addQuota(name, "instancesMax", instances, NamespaceNodes.instancesMax(node));
    services.forEach(
        (service, own) -> UncheckedInstances.find(name, service, own).ifPresent(found::add));
    if (StandbyNodes.isSuperseded(state, name)) {
      found.add(ProblemKind.SUPERSEDED.at(name, name, ""));
    }
    var conditions = ServiceRecord.conditions(state, name);
    Stream.concat(services.keySet().stream(), conditions.keySet().stream())
        .distinct()
        .forEach(service -> found.addAll(ServiceProblems.find(state, name, service)));
    var requests = state.tree().children(ChangeRequest.path(name));
    requests.forEach((number, stored) -> addRequest(name, ChangeRequest.read(number, stored)));
    UnfinishedChange.incomplete(state, name).forEach(this::addIfStopped);
    for (Bake bake :
        Bake.failed(state, name, at -> store.clock().ageMillis(at) < FAILED_BAKE_MILLIS)) {
      var standing = bake.standing(state).keySet();
      if (!standing.isEmpty()) {
        var readers = PlanReaders.names(PlanReaders.of(state, name, standing));
        Finding problem =
            ProblemKind.BAKE_FAILED.at(name, "", "It is revision " + bake.revision() + ".");
        long failedMillis = Objects.requireNonNull(bake.node()).stat().modifiedMillis();
        var clues = Clues.suspecting(bake.revision(), bake.publishedMillis(), failedMillis);
        found.add(problem.ofChange(standing, 0).affecting(readers).with(clues));
      }
    }
  }

  private void addIfStopped(UnfinishedChange change) {
    if (store.clock().ageMillis(change.lastBatchMillis()) > BATCH_PAUSE_MILLIS_MAX) {
      List<String> revisions = change.revisions().stream().map(String::valueOf).toList();
      String detail =
          "It has %d items, and stopped after %s %s."
              .formatted(
                  change.size(),
                  revisions.size() == 1 ? "revision" : "revisions",
                  String.join(", ", revisions));
      found.add(ProblemKind.CHANGE_INCOMPLETE.at(change.namespace(), revisions.get(0), detail));
    }
  }

  private void addQuota(String namespace, String quota, long used, long max) {
    // A quota of 0 turns a feature off.
    if (max > 0 && used >= USED_SHARE_MAX * max) {
      found.add(ProblemKind.QUOTA_NEAR_LIMIT.at(namespace, quota, 100 * used / max + "%"));
    }
  }

  private void addRequest(String namespace, ChangeRequest request) {
    if (request.resolution() == null && !request.scheduleFailure().isEmpty()) {
      String number = Long.toString(request.number());
      Finding problem =
          ProblemKind.SCHEDULE_MISSED.at(namespace, number, request.scheduleFailure());
      found.add(problem.ofChange(request.itemNames().toList(), request.number()));
    }
  }

  private void addRollout(ChangeRollout rollout, Map<Step, Long> earlierWaits) {
    var plan = rollout.plan();
    ProblemKind kind;
    if (plan.isWaiting() && !Overtaking.awaitsItsTurn(plan)) {
      var step = new Step(rollout.path(), rollout.first().revision(), plan.audience().percent());
      long since = earlierWaits.getOrDefault(step, rollout.first().node().stat().modifiedMillis());
      waitingSinceMillis.put(step, since);
      long waited = store.clock().ageMillis(since);
      kind = waited > WAIT_MILLIS_MAX ? ProblemKind.ROLLOUT_STALLED : ProblemKind.ROLLOUT_WAITING;
    } else if (plan.status() != RolloutStatus.RUNNING) {
      kind = rollout.first().isHalted() ? ProblemKind.ROLLOUT_HALTED : ProblemKind.ROLLOUT_PAUSED;
    } else {
      return;
    }
    found.add(
        kind.at(rollout.namespace(), "", plan.explanation().text())
            .ofChange(rollout.itemNames(), rollout.first().request())
            .affecting(PlanReaders.of(state, rollout)));
  }
}
