package dev.muster.config.controller;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.Processes;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.controller.HealthGate.Assessment;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.config.rollout.AffectedApplications;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * What a rollout's clients have made of its canary. Each application is judged by its own clients
 * and instances.
 *
 * @param applications sorted by name
 */
public record CanaryProgress(List<ApplicationProgress> applications) {
  /** Stands for the clients whose application is unknown. */
  static final String UNKNOWN = "application";

  /** A client that reports several items has the last of their results in this list. */
  private static final List<Result> BEST_FIRST =
      List.of(Result.APPLIED, Result.RECEIVED, Result.NEEDS_RESTART, Result.FAILED);

  /**
   * One application's part in a rollout.
   *
   * @param items the changed items that it is known to read
   * @param clients the result of each client that has received the canary
   * @param isGated whether its health can halt the rollout
   */
  public record ApplicationProgress(
      String name,
      Set<String> items,
      Map<String, Result> clients,
      int instances,
      Assessment health,
      boolean isGated) {
    public int count(Result result) {
      return Collections.frequency(clients.values(), result);
    }
  }

  /** A client's report that it cannot use an item of the canary. */
  public record CanaryFailure(String client, String item, String reason) {}

  /** Reads every delivery record of the canary, so it can be slow. */
  public static CanaryProgress of(
      State state, ChangeRollout rollout, RegisteredInstance.Decoder registry, ClusterClock clock) {
    Processes processes = Processes.of(state, rollout.namespace(), registry);
    AffectedApplications affected = rollout.applications();
    String gate = rollout.plan().service();
    Map<String, Set<String>> itemsOfApplications = new TreeMap<>();
    Map<String, Result> results = new HashMap<>();
    Map<String, Set<String>> candidates = new HashMap<>();
    for (Rollout part : rollout.items()) {
      // An item that clients read directly belongs to the service that the plan names.
      Set<String> readers =
          affected.readers().getOrDefault(part.item(), gate.isEmpty() ? Set.of() : Set.of(gate));
      readers.forEach(
          name ->
              itemsOfApplications.computeIfAbsent(name, first -> new TreeSet<>()).add(part.item()));
      for (var delivery : Deliveries.of(state, rollout.namespace(), part.item(), part.revision())) {
        results.merge(delivery.client(), delivery.result(), CanaryProgress::worse);
        if (!readers.isEmpty()) {
          candidates
              .computeIfAbsent(delivery.client(), first -> new HashSet<>(readers))
              .retainAll(readers);
        }
      }
    }
    Map<String, Map<String, Result>> clients = new TreeMap<>();
    itemsOfApplications.keySet().forEach(name -> clients.put(name, new TreeMap<>()));
    results.forEach(
        (client, result) -> {
          for (String name :
              applicationsOf(
                  client,
                  candidates.getOrDefault(client, Set.of()),
                  itemsOfApplications.keySet(),
                  processes)) {
            clients.computeIfAbsent(name, first -> new TreeMap<>()).put(client, result);
          }
        });
    List<ApplicationProgress> applications = new ArrayList<>();
    clients.forEach(
        (name, own) ->
            applications.add(
                new ApplicationProgress(
                    name,
                    itemsOfApplications.getOrDefault(name, Set.of()),
                    own,
                    processes.instances(name).size(),
                    HealthGate.assess(rollout.first(), name, own.keySet(), processes, clock),
                    !gate.isEmpty()
                        && (name.equals(gate) || affected.registered().contains(name)))));
    applications.removeIf(each -> each.name.equals(UNKNOWN) && each.clients.isEmpty());
    return new CanaryProgress(applications);
  }

  private static Result worse(Result first, Result second) {
    return BEST_FIRST.indexOf(first) > BEST_FIRST.indexOf(second) ? first : second;
  }

  /**
   * Attributes a client to the affected applications that its processes run. If it runs none, what
   * it has received or the instances that it names decide.
   *
   * @param candidates the applications that read everything that the client has received
   */
  private static Collection<String> applicationsOf(
      String client, Set<String> candidates, Set<String> affected, Processes processes) {
    List<String> own =
        processes.applicationsOf(client).stream().filter(affected::contains).toList();
    if (!own.isEmpty()) {
      return own;
    }
    if (candidates.size() == 1) {
      return candidates;
    }
    List<String> running =
        candidates.stream().filter(name -> !processes.instancesOf(client, name).isEmpty()).toList();
    return running.isEmpty() ? List.of(UNKNOWN) : running;
  }

  /** Returns the failures that clients have reported, by item and client. */
  public static List<CanaryFailure> failures(State state, ChangeRollout rollout) {
    List<CanaryFailure> failures = new ArrayList<>();
    for (Rollout part : rollout.items()) {
      Deliveries.failures(state, rollout.namespace(), part.item(), part.revision())
          .forEach(
              each -> failures.add(new CanaryFailure(each.client(), part.item(), each.failure())));
    }
    return failures;
  }

  /** Returns whether the canary has reached a client, and nothing is {@link #untried}. */
  public static boolean wasTried(
      State state, ChangeRollout rollout, RegisteredInstance.Decoder registry) {
    return !canaryClients(state, rollout).isEmpty() && untried(state, rollout, registry).isEmpty();
  }

  /** Returns {@link #wasTried} as the test that a promotion takes. */
  public static BiPredicate<State, ChangeRollout> trialCheck(RegisteredInstance.Decoder registry) {
    return (state, rollout) -> wasTried(state, rollout, registry);
  }

  /**
   * Returns the applications and items that are in use, but none of whose clients has received the
   * canary. A registration alone does not show that a service reads a shared item from Muster, so
   * such a service is waited for only until the first client of any application has the canary.
   */
  static SortedSet<String> untried(
      State state, ChangeRollout rollout, RegisteredInstance.Decoder registry) {
    Processes processes = Processes.of(state, rollout.namespace(), registry);
    Map<String, Set<String>> running = runningReaders(processes, Set.copyOf(rollout.itemNames()));
    AffectedApplications affected = rollout.applications();
    Set<String> canaries = canaryClients(state, rollout);
    SortedSet<String> inUse = new TreeSet<>(canaries.isEmpty() ? affected.registered() : Set.of());
    Set<String> tried = new HashSet<>();
    for (String item : rollout.itemNames()) {
      Set<String> readers = affected.readers().getOrDefault(item, Set.of());
      if (readers.size() == 1 && affected.registered().containsAll(readers)) {
        inUse.addAll(readers);
      }
      // A running process counts even if its delivery record was dropped.
      Set<String> clients = new HashSet<>(running.getOrDefault(item, Set.of()));
      Deliveries.recipients(state, rollout.namespace(), item)
          .forEach(recipient -> clients.add(recipient.client()));
      for (String client : clients) {
        Set<String> names = canaries.contains(client) ? tried : inUse;
        names.add(item);
        if (readers.size() == 1) {
          names.addAll(readers);
        } else {
          processes.applicationsOf(client).stream().filter(readers::contains).forEach(names::add);
        }
      }
    }
    inUse.removeAll(tried);
    return inUse;
  }

  private static Map<String, Set<String>> runningReaders(Processes processes, Set<String> items) {
    Map<String, Set<String>> readers = new HashMap<>();
    for (ClientProcess process : processes.all()) {
      process
          .items()
          .filter(item -> !process.isEnded() && items.contains(item))
          .forEach(
              item -> readers.computeIfAbsent(item, any -> new HashSet<>()).add(process.client()));
    }
    return readers;
  }

  private static Set<String> canaryClients(State state, ChangeRollout rollout) {
    return rollout.items().stream()
        .flatMap(
            part ->
                Deliveries.of(state, rollout.namespace(), part.item(), part.revision()).stream())
        .map(Deliveries.DeliveryRecord::client)
        .collect(Collectors.toSet());
  }
}
