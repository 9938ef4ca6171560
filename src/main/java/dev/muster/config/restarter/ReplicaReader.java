package dev.muster.config.restarter;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.application.process.Processes;
import dev.muster.config.application.process.Reading;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.item.Configs;
import dev.muster.config.restart.Consent;
import dev.muster.config.restart.Restarts;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Joins the records of processes, deliveries and consents, for the applications of a namespace that
 * have opted in. Use it on a worker, and for one state only.
 */
final class ReplicaReader {
  private final Restarts restarts;
  private final State state;
  private final String namespace;
  private final Processes processes;
  private final Needs needs;

  /** The latest delivery of each item to each client. */
  private final Map<String, Map<String, DeliveryRecord>> deliveries = new HashMap<>();

  /** The delivered items that a change or a canary deletes. Processes no longer list them. */
  private final List<String> deleted;

  ReplicaReader(Restarts restarts, Processes processes) {
    this.restarts = restarts;
    this.state = restarts.state();
    this.namespace = restarts.namespace();
    this.processes = processes;
    this.needs = new Needs(restarts);
    this.deleted =
        state.tree().children(Deliveries.of(namespace)).keySet().stream()
            .map(Segments::decode)
            .filter(
                item -> {
                  Rollout rollout = Rollouts.find(state, namespace, item);
                  return (rollout != null && rollout.isDeletion())
                      || Configs.find(state, namespace, item) == null;
                })
            .toList();
  }

  /**
   * Returns the processes that may register, including those that have recently ended, for each
   * application and profile that has a consent or a record.
   */
  SortedMap<Cohort, List<Replica>> read() {
    SortedMap<Cohort, List<Replica>> groups = new TreeMap<>();
    restarts.records().forEach(record -> groups.put(record.cohort(), new ArrayList<>()));
    Set<String> applications = new HashSet<>(restarts.applications());
    groups.keySet().forEach(cohort -> applications.add(cohort.application()));
    for (String application : applications) {
      for (ClientProcess process : processes.ofApplication(application)) {
        ClientSpec spec =
            process
                .readings()
                .flatMap(each -> Stream.ofNullable(each.spec(namespace)))
                .findFirst()
                .orElse(null);
        if (spec != null && !process.identity().isReader() && !processes.isAmbiguous(process)) {
          Cohort cohort = Cohort.ofProfiles(application, spec.profiles(), false);
          groups.computeIfAbsent(cohort, first -> new ArrayList<>()).add(replica(cohort, process));
        }
      }
    }
    groups
        .entrySet()
        .removeIf(
            group ->
                restarts.find(group.getKey()) == null
                    && group.getValue().stream().allMatch(each -> each.stored() == null));
    return groups;
  }

  private Replica replica(Cohort cohort, ClientProcess process) {
    Identity identity = process.identity();
    Consent.Stored stored = restarts.consent(cohort.application(), process.client());
    Path startPath =
        stored != null && stored.isRerun()
            ? restarts.consentPath(cohort.application(), process.client())
            : ProcessRecord.path(namespace, identity);
    Stat start = Objects.requireNonNull(state.tree().find(startPath)).stat();

    var recipient = new Audience.Recipient(process.client(), identity.address(), identity.labels());
    List<Served> all = new ArrayList<>();
    List<Served> pending = new ArrayList<>();
    boolean isReported = identity.kind() == Kind.OWN;
    boolean isRejected = false;
    for (String item :
        process
            .readings()
            .filter(Reading::isEffective)
            .flatMap(each -> each.revisions().keySet().stream())
            .distinct()
            .toList()) {
      Node node =
          Rollouts.select(state, namespace, item, Configs.find(state, namespace, item), recipient);
      Served served = needs.served(item, recipient);
      DeliveryRecord last = deliveries(item).get(process.client());
      if (node == null
          || served == null
          || last == null
          || last.revision() != node.stat().modifiedRevision()
          || last.result() == Result.RECEIVED) {
        isReported = false;
      } else if (last.result() == Result.FAILED) {
        isRejected = true;
      } else if (last.result() == Result.NEEDS_RESTART && !last.keys().isBuildOnly()) {
        pending.add(served);
      }
      Optional.ofNullable(served).ifPresent(all::add);
    }
    for (String item : deleted) {
      Served deletion = needs.served(item, recipient);
      if (deletion != null && deletion.isDeletion()) {
        all.add(deletion);
        // A deleted item has no revision to report on, so another one carries its report.
        if (!pending.isEmpty()
            && deliveries(item).containsKey(process.client())
            && deletion.revision() > start.createdRevision()) {
          pending.add(deletion);
        }
      }
    }
    Need need =
        stored != null && isReported && !isRejected
            ? needs.of(
                new Needs.Subject(
                    cohort,
                    process.client(),
                    stored.consent(),
                    start.createdRevision(),
                    all,
                    pending))
            : null;
    return new Replica(
        process,
        stored,
        start,
        new Replica.Uptake(Served.revisions(all), isReported, isRejected, need));
  }

  private Map<String, DeliveryRecord> deliveries(String item) {
    return deliveries.computeIfAbsent(
        item,
        first ->
            Deliveries.recipients(state, namespace, item).stream()
                .collect(
                    Collectors.toMap(Deliveries.Recipient::client, Deliveries.Recipient::last)));
  }
}
