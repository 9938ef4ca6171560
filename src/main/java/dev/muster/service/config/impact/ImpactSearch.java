package dev.muster.service.config.impact;

import dev.muster.access.permission.Address;
import dev.muster.config.effective.Applications.Application;
import dev.muster.config.effective.ChangePreview;
import dev.muster.config.effective.ChangePreview.Comparison;
import dev.muster.config.effective.ChangePreview.Effect;
import dev.muster.config.effective.ChangePreview.ValueChange;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.discovery.catalog.Failover;
import dev.muster.service.Addresses;
import dev.muster.service.config.impact.Impact.AffectedInstance;
import dev.muster.service.config.impact.Impact.ApplicationChange;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.Collection;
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
import org.jspecify.annotations.Nullable;

/**
 * Computes one {@link Impact}. It compares each application with each profile by itself: without
 * labels, with the labels of each variant, and with the labels of its instances.
 */
final class ImpactSearch {
  /** The name under which a client without a profile is listed. */
  private static final String NO_PROFILE = "default";

  private final String namespace;
  private final ChangePreview preview;
  private final Predicate<Address> mayRead;
  private final Map<String, Node> services = new HashMap<>();
  private final List<ApplicationChange> entries = new ArrayList<>();
  private long charsLeft = EffectiveLimits.IMPACT_CHARS_MAX;
  private boolean truncated;

  /** An effect, and the fewest labels that lead to it. */
  private record Outcome(SortedMap<String, String> labels, Effect effect) {
    boolean covers(Outcome other) {
      return other.labels.entrySet().containsAll(labels.entrySet()) && effect.equals(other.effect);
    }
  }

  /** The clients of one application that have the same outcome. */
  private record Clients(Set<String> profiles, Set<SortedMap<String, String>> labelSets) {}

  ImpactSearch(State state, String namespace, ChangePreview preview, Predicate<Address> mayRead) {
    this.namespace = namespace;
    this.preview = preview;
    this.mayRead = mayRead;
    Node parent = state.tree().find(NamespaceNodes.services(namespace));
    if (parent != null) {
      services.putAll(parent.children());
    }
    services.values().removeIf(service -> Failover.OWN.instances(service).isEmpty());
    services.keySet().removeIf(name -> !mayRead.test(Addresses.service(namespace, name)));
  }

  Impact run() {
    for (Application app : preview.applications(services.keySet())) {
      Map<ClientSpec, Comparison> unlabelled = new LinkedHashMap<>();
      Set<SortedMap<String, String>> conditions = new LinkedHashSet<>(List.of(new TreeMap<>()));
      for (ClientSpec client : app.clients(namespace).toList()) {
        Comparison comparison = preview.compare(client);
        if (comparison == null) {
          return new Impact(entries, true);
        }
        unlabelled.put(client, comparison);
        conditions.addAll(comparison.conditions());
      }
      LabelledInstances instances = new LabelledInstances(services.get(app.name()), conditions);
      for (var group : group(app, unlabelled, instances.labelSets()).entrySet()) {
        if (entries.size() == EffectiveLimits.IMPACT_ENTRIES_MAX) {
          return new Impact(entries, true);
        }
        entries.add(entry(app.name(), group.getKey(), group.getValue(), instances));
      }
    }
    return new Impact(entries, truncated || preview.isTruncated());
  }

  /** Groups the combinations of profile and labels by their outcome. */
  private Map<Outcome, Clients> group(
      Application app,
      Map<ClientSpec, Comparison> unlabelled,
      List<SortedMap<String, String>> labelSets) {
    Map<Outcome, Clients> groups = new LinkedHashMap<>();
    unlabelled.forEach(
        (client, withoutLabels) -> {
          List<Outcome> outcomes = new ArrayList<>();
          for (SortedMap<String, String> labels : labelSets) {
            Comparison comparison =
                labels.isEmpty() ? withoutLabels : preview.compare(client.withLabels(labels));
            if (comparison == null || comparison.effect().equals(Effect.NONE)) {
              continue;
            }
            if (!mayReadAll(app.items()) || !mayReadAll(comparison.items())) {
              truncated = true;
              continue;
            }
            Outcome own = new Outcome(labels, comparison.effect());
            Outcome outcome = outcomes.stream().filter(o -> o.covers(own)).findFirst().orElse(own);
            outcomes.add(outcome);
            Clients clients =
                groups.computeIfAbsent(
                    outcome, first -> new Clients(new LinkedHashSet<>(), new HashSet<>()));
            clients.profiles.add(
                client.profiles().isEmpty() ? NO_PROFILE : client.profiles().get(0));
            clients.labelSets.add(labels);
          }
        });
    return groups;
  }

  private boolean mayReadAll(Collection<String> items) {
    return items.stream().allMatch(item -> mayRead.test(Addresses.item(namespace, item)));
  }

  private ApplicationChange entry(
      String app, Outcome outcome, Clients clients, LabelledInstances instances) {
    Effect effect = outcome.effect;
    List<AffectedInstance> affected = instances.with(clients.labelSets);
    return new ApplicationChange(
        app,
        List.copyOf(clients.profiles),
        outcome.labels,
        effect.keys().size(),
        effect.keys().stream()
            .limit(EffectiveLimits.IMPACT_KEYS_MAX)
            .filter(this::tryReserve)
            .toList(),
        effect.secrets(),
        effect.problem(),
        affected.size(),
        affected.stream().limit(EffectiveLimits.IMPACT_INSTANCES_MAX).toList());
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
