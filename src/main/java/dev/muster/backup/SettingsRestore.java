package dev.muster.backup;

import dev.muster.config.change.SchemaWriter;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.schema.Schemas;
import dev.muster.config.schema.Schemas.Schema;
import dev.muster.config.transfer.BundleChanges;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/** Plans the writes that restore a namespace's schemas and settings. */
public final class SettingsRestore {
  /** One planned change. {@code write} blocks, and throws if the change is rejected. */
  public record Step(String description, Runnable write) {}

  private final ReplicatedStore store;
  private final SchemaWriter schemas;
  private final String namespace;
  private final boolean keepsRule;
  private final Publication publication;

  /**
   * Creates a restore. Settings are written directly, without a review or a canary.
   *
   * @param keepsRule whether to keep the current approvals and freezes. A restore that asks for a
   *     review or a canary must keep them, or it could turn reviews off without one
   * @param publication names the author of a change of those rules
   */
  public SettingsRestore(
      ReplicatedStore store, String namespace, boolean keepsRule, Publication publication) {
    this.publication = publication;
    this.keepsRule = keepsRule;
    this.store = store;
    this.schemas = new SchemaWriter(store);
    this.namespace = namespace;
  }

  public List<Step> plan(State current, State saved, BundleChanges.Mode mode) {
    List<Step> steps = new ArrayList<>();
    for (Schema schema : schemasIn(current)) {
      if (mode == BundleChanges.Mode.MIRROR
          && Schemas.find(saved, namespace, schema.target()) == null) {
        steps.add(
            new Step(
                "Deletes the schema of '" + schema.target() + "'.",
                () ->
                    schemas
                        .delete(namespace, schema.target(), unchanged(schema))
                        .join()
                        .orThrow()));
      }
    }
    for (Schema schema : schemasIn(saved)) {
      Schema existing = Schemas.find(current, namespace, schema.target());
      if (existing == null
          || !existing.node().attributes().equals(schema.node().attributes())
          || !existing.node().data().equals(schema.node().data())) {
        steps.add(
            new Step(
                "Restores the schema of '" + schema.target() + "'.",
                () -> putSchema(schema, existing)));
      }
    }
    Node existing = NamespaceNodes.find(current, namespace);
    PSortedMap<String, String> before = existing == null ? TreePMap.empty() : existing.attributes();
    var backedUp = withLongerRetention(current, saved);
    var settings = keepsRule ? withRuleOf(before, backedUp) : backedUp;
    if (existing == null || !before.equals(settings)) {
      List<String> changes = new ArrayList<>(otherChanges(before, settings));
      if (!keepsRule) {
        changes.addAll(ruleChanges(current, saved));
      }
      steps.add(
          new Step(
              changes.isEmpty()
                  ? "Restores the namespace's settings."
                  : "Changes the namespace's settings (" + String.join("; ", changes) + ").",
              () -> putSettings(settings, existing)));
    }
    return steps;
  }

  /** Returns a warning for each kind of setting that differs and is not restored. */
  public List<String> warnings(State current, State saved) {
    List<String> warnings = new ArrayList<>();
    List<String> rule = keepsRule ? ruleChanges(current, saved) : List.of();
    if (!rule.isEmpty()) {
      warnings.add(
          "A restore with a review or a canary keeps the current approvals and freezes."
              + " Not restored (%s).".formatted(String.join("; ", rule)));
    }
    List<String> retention = otherChanges(withLongerRetention(current, saved), settingsIn(saved));
    if (!retention.isEmpty()) {
      warnings.add(
          "A restore never shortens the retention of history."
              + " Not restored (%s).".formatted(String.join("; ", retention)));
    }
    return warnings;
  }

  /** Returns the saved settings, without those that would trim the namespace's present history. */
  private PSortedMap<String, String> withLongerRetention(State current, State saved) {
    return NamespaceNodes.exists(current, namespace)
        ? Retention.neverShorter(settingsIn(current), settingsIn(saved))
        : settingsIn(saved);
  }

  private PSortedMap<String, String> settingsIn(State state) {
    return Objects.requireNonNull(NamespaceNodes.find(state, namespace)).attributes();
  }

  private static PSortedMap<String, String> withRuleOf(
      PSortedMap<String, String> current, PSortedMap<String, String> saved) {
    return ChangeRule.Update.NONE.addTo(
        saved.minusAll(saved.keySet().stream().filter(ChangeRule::isRuleAttribute).toList()),
        current);
  }

  private List<String> ruleChanges(State current, State saved) {
    ChangeRule before = ChangeRule.of(current, namespace);
    ChangeRule after = ChangeRule.of(saved, namespace);
    List<String> changes = new ArrayList<>();
    if (before.approvals() != after.approvals()) {
      changes.add("approvals: " + before.approvals() + " -> " + after.approvals());
    }
    if (before.requiresCanary() != after.requiresCanary()) {
      changes.add("requireCanary: " + before.requiresCanary() + " -> " + after.requiresCanary());
    }
    if (!before.freezes().equals(after.freezes())) {
      changes.add("freezes: " + freezes(before) + " -> " + freezes(after));
    }
    return changes;
  }

  private static List<String> freezes(ChangeRule rule) {
    return rule.freezes().stream()
        .map(freeze ->
            "'%s' from %s until %s"
                .formatted(
                    freeze.reason(),
                    Instant.ofEpochMilli(freeze.fromMillis()),
                    Instant.ofEpochMilli(freeze.untilMillis())))
        .toList();
  }

  private static List<String> otherChanges(Map<String, String> before, Map<String, String> after) {
    return Stream.concat(before.keySet().stream(), after.keySet().stream())
        .distinct()
        .sorted()
        .filter(name -> !ChangeRule.isRuleAttribute(name))
        .filter(name -> !Objects.equals(before.get(name), after.get(name)))
        .map(name ->
            "%s: %s -> %s"
                .formatted(
                    name, before.getOrDefault(name, "unset"), after.getOrDefault(name, "unset")))
        .toList();
  }

  private List<Schema> schemasIn(State state) {
    return Schemas.page(state, namespace, "", Integer.MAX_VALUE, target -> true).entries();
  }

  private void putSchema(Schema schema, @Nullable Schema existing) {
    schemas
        .copy(
            namespace,
            schema.target(),
            schema.scope(),
            schema.node().data(),
            schema.enforcesFormats(),
            unchanged(existing))
        .join()
        .orThrow();
  }

  private void putSettings(PSortedMap<String, String> settings, @Nullable Node existing) {
    var path = NamespaceNodes.path(namespace);
    List<Guard> guards =
        existing == null
            ? List.of()
            : List.of(new Guard.Modified(path, existing.stat().modifiedRevision()));
    List<Change> changes =
        new ArrayList<>(ChangeRule.recordEdit(store.local(), namespace, settings, publication));
    changes.add(new Change.SetAttributes(path, settings));
    var write = new Command.Transact(guards, changes);
    RejectedException.requireDone(store.submit(write).join());
  }

  private static Precondition unchanged(@Nullable Schema schema) {
    return schema == null
        ? new Precondition.Absent()
        : new Precondition.Modified(schema.node().stat().modifiedRevision());
  }
}
