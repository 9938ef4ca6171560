package dev.muster.service.config.impact;

import dev.muster.access.permission.Address;
import dev.muster.config.application.Application;
import dev.muster.config.application.CandidateApplications;
import dev.muster.config.application.IndexedApplication;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.Processes;
import dev.muster.config.check.ShownValues;
import dev.muster.config.check.ShownValues.Effect;
import dev.muster.config.check.ValueChange;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.restart.Restarts;
import dev.muster.service.Addresses;
import dev.muster.service.config.impact.Impact.AffectedInstance;
import dev.muster.service.config.impact.Impact.ApplicationChange;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes one {@link Impact}. It compares each application with each profile by itself: without
 * labels, with the labels of each variant, and with the labels of its instances.
 */
public final class ImpactSearch {
  /** The name under which a client without a profile is listed. */
  private static final String NO_PROFILE = "default";

  private final State state;
  private final String namespace;
  private final CandidateApplications candidates;
  private final ShownValues values;
  private final Predicate<Address> mayRead;
  private final List<ApplicationChange> entries = new ArrayList<>();
  private long charsLeft = EffectiveLimits.IMPACT_CHARS_MAX;
  private boolean truncated;
  private @Nullable Processes processes;

  /** What the plan shows of an effect, with the secrets that may override its keys. */
  private record Shown(
      List<ValueChange> edits,
      List<String> secrets,
      List<String> withheld,
      @Nullable String problem) {}

  /** An effect, and the fewest labels that lead to it. */
  private record Outcome(SortedMap<String, String> labels, Shown shown) {
    boolean covers(Outcome other) {
      return other.labels.entrySet().containsAll(labels.entrySet()) && shown.equals(other.shown);
    }
  }

  /** The clients of one application that have the same outcome. */
  private record Clients(Set<String> profiles, Set<SortedMap<String, String>> labelSets) {}

  public ImpactSearch(
      CandidateApplications candidates, ShownValues values, Predicate<Address> mayRead) {
    this.state = candidates.change().before();
    this.namespace = candidates.change().namespace();
    this.candidates = candidates;
    this.values = values;
    this.mayRead = mayRead;
  }

  /** Returns the impact, as far as the caller may read it. */
  public Impact run() {
    for (IndexedApplication candidate : candidates.all()) {
      Application app = candidate.application();
      Node service = readableService(app.name());
      boolean isNamedByItems = !app.items().isEmpty() || app.name().equals(LayerName.DEFAULTS);
      if (!isNamedByItems && !mayRead.test(Addresses.service(namespace, app.name()))) {
        truncated = true;
        continue;
      }
      Set<SortedMap<String, String>> conditions = new LinkedHashSet<>(List.of(new TreeMap<>()));
      conditions.addAll(candidate.labelSets());
      LabelledInstances instances = new LabelledInstances(service, conditions);
      Map<String, Set<String>> running = service == null ? Map.of() : profilesByInstance(candidate);
      for (var group : group(candidate, instances.labelSets()).entrySet()) {
        if (entries.size() == EffectiveLimits.IMPACT_ENTRIES_MAX) {
          return new Impact(entries, true);
        }
        Clients clients = group.getValue();
        List<AffectedInstance> affected =
            instances.with(clients.labelSets).stream()
                .filter(each -> mayRun(running.get(each.id()), clients.profiles))
                .toList();
        entries.add(entry(candidate, group.getKey(), clients, affected));
      }
    }
    return new Impact(entries, truncated || !candidates.isComplete() || !values.isComplete());
  }

  private @Nullable Node readableService(String name) {
    return candidates.registered().contains(name)
            && mayRead.test(Addresses.service(namespace, name))
        ? state.tree().find(NamespaceNodes.services(namespace).child(name))
        : null;
  }

  /**
   * Returns the compared profiles that the process of each instance has requested, by instance ID.
   */
  private Map<String, Set<String>> profilesByInstance(IndexedApplication candidate) {
    String app = candidate.name();
    Map<String, Set<String>> byInstance = new HashMap<>();
    for (ClientProcess process : running(app)) {
      Set<String> requested = requestedProfiles(candidate, process);
      if (requested != null) {
        process.instances().stream()
            .filter(instance -> instance.service().equals(app))
            .forEach(instance ->
                byInstance
                    .computeIfAbsent(instance.id(), first -> new HashSet<>())
                    .addAll(requested));
      }
    }
    return byInstance;
  }

  private boolean mayRestart(IndexedApplication candidate, Set<String> profiles) {
    String app = candidate.name();
    var restarts = new Restarts(state, namespace);
    return restarts.applications().contains(app)
        && running(app).stream()
            .filter(process -> restarts.consent(app, process.client()) != null)
            .anyMatch(process -> mayRun(requestedProfiles(candidate, process), profiles));
  }

  private boolean hasSingle(IndexedApplication candidate, Set<String> profiles) {
    String app = candidate.name();
    return new Restarts(state, namespace)
        .singles(app, running(app))
        .anyMatch(process -> mayRun(requestedProfiles(candidate, process), profiles));
  }

  private List<ClientProcess> running(String app) {
    if (processes == null) {
      processes = Processes.of(state, namespace, new RegisteredInstances());
    }
    return processes.ofApplication(app).stream().filter(process -> !process.isEnded()).toList();
  }

  /** Returns null if the process's profiles are unknown, or not among the compared ones. */
  private @Nullable Set<String> requestedProfiles(
      IndexedApplication candidate, ClientProcess process) {
    List<String> compared = candidate.clients().stream().map(ImpactSearch::profilesOf).toList();
    Set<String> requested =
        process
            .readings()
            .flatMap(reading -> Stream.ofNullable(reading.spec(namespace)))
            .map(ImpactSearch::profilesOf)
            .collect(Collectors.toSet());
    return !requested.isEmpty() && compared.containsAll(requested) ? requested : null;
  }

  /** A process whose profiles are unknown may run any of them. */
  private static boolean mayRun(@Nullable Set<String> requested, Set<String> profiles) {
    return requested == null || !Collections.disjoint(requested, profiles);
  }

  private static String profilesOf(ClientSpec client) {
    return client.profiles().isEmpty() ? NO_PROFILE : String.join(",", client.profiles());
  }

  /** Groups the combinations of profile and labels by their outcome. */
  private Map<Outcome, Clients> group(
      IndexedApplication candidate, List<SortedMap<String, String>> labelSets) {
    Map<Outcome, Clients> groups = new LinkedHashMap<>();
    for (ClientSpec client : candidate.clients()) {
      List<Outcome> outcomes = new ArrayList<>();
      for (SortedMap<String, String> labels : labelSets) {
        Effect effect = values.effectOn(client.withLabels(labels));
        if (effect == null || effect.isNone()) {
          continue;
        }
        if (!mayReadAll(candidate.application().items()) || !mayReadAll(effect.items())) {
          truncated = true;
          continue;
        }
        Outcome own =
            new Outcome(
                labels,
                new Shown(effect.edits(), effect.secrets(), withheld(effect), effect.problem()));
        Outcome outcome = outcomes.stream().filter(o -> o.covers(own)).findFirst().orElse(own);
        outcomes.add(outcome);
        Clients clients =
            groups.computeIfAbsent(
                outcome, first -> new Clients(new LinkedHashSet<>(), new HashSet<>()));
        clients.profiles.add(profilesOf(client));
        clients.labelSets.add(labels);
      }
    }
    return groups;
  }

  /** Returns the unchanged secrets among a client's items, which the comparison takes for empty. */
  private List<String> withheld(Effect effect) {
    return effect.edits().isEmpty()
        ? List.of()
        : values.hiddenAmong(effect.items()).stream()
            .filter(item -> !effect.secrets().contains(item))
            .toList();
  }

  private boolean mayReadAll(Collection<String> items) {
    return items.stream().allMatch(item -> mayRead.test(Addresses.item(namespace, item)));
  }

  private ApplicationChange entry(
      IndexedApplication candidate,
      Outcome outcome,
      Clients clients,
      List<AffectedInstance> affected) {
    Shown shown = outcome.shown;
    boolean mayRestart = mayRestart(candidate, clients.profiles);

    return new ApplicationChange(
        candidate.name(),
        List.copyOf(clients.profiles),
        outcome.labels,
        shown.edits.size(),
        shown.edits.stream()
            .limit(EffectiveLimits.IMPACT_KEYS_MAX)
            .filter(this::tryReserve)
            .toList(),
        shown.secrets,
        shown.withheld.isEmpty() ? null : shown.withheld,
        shown.problem,
        affected.size(),
        affected.stream().limit(EffectiveLimits.IMPACT_INSTANCES_MAX).toList(),
        mayRestart,
        (mayRestart && hasSingle(candidate, clients.profiles)) ? true : null);
  }

  private boolean tryReserve(ValueChange change) {
    long chars = change.key().length() + length(change.before()) + length(change.after());
    boolean fits = chars <= charsLeft;
    charsLeft -= fits ? chars : 0;
    return fits;
  }

  private static long length(@Nullable String value) {
    return value == null ? 0 : value.length();
  }
}
