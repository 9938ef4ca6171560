package dev.muster.config.check;

import dev.muster.config.application.PreviewedChange;
import dev.muster.config.application.WorkBudget;
import dev.muster.config.application.process.EnvFileReaders;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values that a change alters, in the form that one caller may be shown. For one worker.
 *
 * <p>A secret counts as empty, so that no result depends on its content. The exception is an edited
 * env file that the caller may reveal: it usually has all of a program's settings, so a plan that
 * skipped it would show nothing. Its keys are named, and its values are masked.
 */
public final class ShownValues {
  /**
   * What changes for one configuration.
   *
   * @param edits the same as {@code keys}, for people to read: without list entries that have moved
   * @param secrets the edited secrets among its layers
   * @param problem why it cannot be computed after the change
   * @param items the items whose content this may disclose
   */
  public record Effect(
      List<ValueChange> keys,
      List<ValueChange> edits,
      List<String> secrets,
      @Nullable String problem,
      Set<String> items) {
    public boolean isNone() {
      return keys.isEmpty() && secrets.isEmpty() && problem == null;
    }
  }

  private final PreviewedChange change;
  private final WorkBudget budget = new WorkBudget();
  private final Set<String> revealed;
  private final Sides plain;
  private final Sides withEnvFiles;

  /** The items before and after the change. */
  private record Sides(LayerSource before, LayerSource after) {
    Sides(LayerSource before, PreviewedChange change) {
      this(before, before.after(change));
    }

    Comparison compare(ClientSpec client) {
      return new Comparison(before, after, client, rollout -> false);
    }
  }

  ShownValues(PreviewedChange change, Secrets secrets, Predicate<String> mayReveal) {
    this.change = change;
    this.revealed =
        change.secrets().keySet().stream()
            .filter(item -> EnvFileReaders.isEnvFile(change.before(), change.namespace(), item))
            .filter(mayReveal)
            .collect(Collectors.toSet());
    this.plain = new Sides(LayerSource.hiding(change, Set.of(), secrets, budget), change);
    this.withEnvFiles = new Sides(LayerSource.hiding(change, revealed, secrets, budget), change);
  }

  /** Returns false if the limit on work has ended a comparison. */
  public boolean isComplete() {
    return !budget.hasRefused();
  }

  /** Returns what changes for a configuration, or null if no budget is left. */
  public @Nullable Effect effectOn(ClientSpec client) {
    if (!budget.trySearch()) {
      return null;
    }
    Comparison comparison = plain.compare(client);
    Set<String> items = comparison.items();
    boolean isEdited = !Collections.disjoint(items, change.items());
    MusterException problem = isEdited ? comparison.after.failure() : null;
    Comparison.Values values =
        isEdited && problem == null ? valuesOf(comparison) : Comparison.Values.NONE;
    return new Effect(
        values.keys(),
        values.edits(),
        change.secrets().keySet().stream().filter(items::contains).toList(),
        problem == null ? null : problem.detail(),
        items);
  }

  /**
   * Adds the keys that the revealed env files change. Any layer can refer to a secret's key, so
   * only the changes that are the same without the secrets keep their values.
   */
  private Comparison.Values valuesOf(Comparison withoutSecrets) {
    Comparison.Values values = withoutSecrets.values();
    if (Collections.disjoint(withoutSecrets.client.envFiles(), revealed)) {
      return values;
    }
    Comparison full = withEnvFiles.compare(withoutSecrets.client);
    if (full.after.failure() != null || full.before().failure() instanceof SecretException) {
      return values; // The error may quote a secret.
    }
    Set<ValueChange> shown = Set.copyOf(values.keys());
    UnaryOperator<List<ValueChange>> mask =
        changes -> changes.stream().map(key -> shown.contains(key) ? key : key.masked()).toList();
    Comparison.Values all = full.values();
    return new Comparison.Values(mask.apply(all.keys()), mask.apply(all.edits()));
  }

  /** Returns the existing secrets among some items that count as empty, sorted. */
  public List<String> hiddenAmong(Set<String> items) {
    return items.stream()
        .filter(item -> {
          Node node = Configs.find(change.before(), change.namespace(), item);
          return node != null && Content.of(node).isEncrypted() && !revealed.contains(item);
        })
        .sorted()
        .toList();
  }

  /** Parses both versions of an edited env file. Returns nothing if the caller may not see them. */
  List<ParsedItem> versionsOfEnvFile(String item) {
    if (change.secrets().containsKey(item) && !revealed.contains(item)) {
      return List.of();
    }
    ClientSpec rules =
        ClientSpec.of(change.namespace(), LayerName.DEFAULTS, List.of())
            .withEnvFiles(List.of(item));
    try {
      return Stream.of(withEnvFiles.before, withEnvFiles.after)
          .map(source -> {
            Node node = Configs.find(source.state, change.namespace(), item);
            return node == null ? ParsedItem.EMPTY : source.read(rules, item, node);
          })
          .toList();
    } catch (SecretException unreadable) {
      return List.of();
    }
  }
}
