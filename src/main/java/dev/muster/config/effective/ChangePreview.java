package dev.muster.config.effective;

import dev.muster.config.effective.Applications.Application;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.ConfigSize;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.effective.merge.EffectiveDiff;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.parse.Section;
import dev.muster.config.effective.search.LayerSearch;
import dev.muster.config.effective.search.Variant;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares clients' effective configurations before and after unpublished edits. An item that is a
 * secret on either side counts as empty on both, so no result depends on a secret's content.
 *
 * <p>The server does not know how an application loads its configuration. Every client is therefore
 * tried with Muster's rules, and also with Config Server's if its items have Spring's keys.
 */
public final class ChangePreview {
  private static final ParsedItem EMPTY =
      new ParsedItem(List.of(Section.EMPTY), null, ConfigSize.NONE);

  private static final Layers NO_LAYERS =
      new Layers(List.of(), List.of(), List.of(), 0, ConfigSize.NONE);

  /** A key's resolved values. {@code before} is null if it is added, {@code after} if removed. */
  public record ValueChange(String key, @Nullable String before, @Nullable String after) {}

  /**
   * What changes for a client.
   *
   * @param secrets the edited secrets among its layers
   * @param problem why its configuration cannot be computed after the edits
   */
  public record Effect(List<ValueChange> keys, List<String> secrets, @Nullable String problem) {
    public static final Effect NONE = new Effect(List.of(), List.of(), null);
  }

  /**
   * The comparison for one client.
   *
   * @param items the items that were read, whose content the effect may disclose
   * @param conditions the labels that select a variant or document of these items
   */
  public record Comparison(
      Effect effect, Set<String> items, Set<SortedMap<String, String>> conditions) {}

  /** A configuration that loads before the edits, and its error after them. */
  public record Regression(ClientSpec client, EffectiveException error, Set<String> items) {}

  private final String namespace;
  private final ParsedItemCache parsedItems;
  private final State before;
  private final State after;
  private final Set<String> edited = new HashSet<>();
  private final SortedSet<String> editedSecrets = new TreeSet<>();
  private ConfigSize processed = ConfigSize.NONE;
  private int comparisons;
  private boolean truncated;

  public ChangePreview(
      State state, String namespace, List<Preview.Edit> edits, ParsedItemCache parsedItems) {
    this.namespace = namespace;
    this.parsedItems = parsedItems;
    before = state;
    State changed = state;
    // One at a time, because the edits together may exceed the size of a transaction.
    for (Preview.Edit edit : edits) {
      edited.add(edit.item());
      Preview.PreviewResult result = Preview.of(changed, namespace, List.of(withoutSecret(edit)));
      truncated |= result.rejection() != null;
      changed = result.state();
    }
    after = changed;
  }

  private Preview.Edit withoutSecret(Preview.Edit edit) {
    Node current = Configs.find(before, namespace, edit.item());
    Content content = edit.content();
    ItemMetadata metadata = edit.metadata();
    if ((current != null && Content.of(current).isEncrypted())
        || (content != null && content.isEncrypted())
        || (metadata != null && metadata.isSecret())) {
      editedSecrets.add(edit.item());
      return new Preview.Edit(
          edit.item(), content == null ? null : content.withData(Bytes.EMPTY, false), metadata);
    }
    return edit;
  }

  /**
   * Returns the applications on either side with their profiles, those with edited items first.
   * {@value LayerName#DEFAULTS} stands for any application that has no items of its own.
   *
   * @param running further names to include, such as those of registered services
   */
  public List<Application> applications(Collection<String> running) {
    SortedMap<String, Application> all = new TreeMap<>();
    for (State state : List.of(before, after)) {
      Applications found = Applications.find(state, namespace, "", parsedItems::get);
      truncated |= found.truncated();
      Stream.concat(
              found.all().stream(),
              Stream.concat(running.stream(), Stream.of(LayerName.DEFAULTS))
                  .map(name -> new Application(name, found.sharedProfiles(), List.of())))
          .forEach(app -> all.merge(app.name(), app, Application::union));
    }
    return all.values().stream()
        .sorted(Comparator.comparing(app -> Collections.disjoint(edited, app.items())))
        .toList();
  }

  /**
   * Returns the applications that use each edited item before or after the edits, by Muster's rules
   * or by Config Server's. Items without one are absent, as may be others beyond the limits on
   * work.
   *
   * @param running as for {@link #applications}
   */
  public Map<String, Set<String>> readers(Collection<String> running) {
    Map<String, Set<String>> readers = new TreeMap<>();
    for (Application app : applications(running)) {
      for (ClientSpec client : app.clients(namespace).toList()) {
        Reads reads = new Reads();
        search(client, reads);
        List.copyOf(reads.conditions).stream()
            .filter(labels -> !labels.isEmpty())
            .forEach(labels -> search(client.withLabels(labels), reads));
        reads.items.stream()
            .filter(edited::contains)
            .forEach(
                item -> readers.computeIfAbsent(item, first -> new TreeSet<>()).add(app.name()));
      }
    }
    return readers;
  }

  private void search(ClientSpec client, Reads reads) {
    if (startComparison()) {
      for (State state : List.of(before, after)) {
        var unused =
            List.of(
                new Side(state, client, reads),
                new Side(state, client.throughConfigServer(), reads));
      }
    }
  }

  /** Returns whether a limit has left out an edit, an application or a comparison. */
  public boolean isTruncated() {
    return truncated;
  }

  /** Compares a client's configuration. Returns null once the limits on work are reached. */
  public @Nullable Comparison compare(ClientSpec client) {
    if (!startComparison()) {
      return null;
    }
    Reads reads = new Reads();
    Effect effect = effect(client, reads);
    if (reads.hasSpringImport && effect.problem() == null) {
      Effect withImports = effect(client.throughConfigServer(), reads);
      effect = withImports.equals(Effect.NONE) ? effect : withImports;
    }
    return new Comparison(effect, reads.items, reads.conditions);
  }

  /**
   * Returns the distinct errors that the edits cause for existing applications, within the limits
   * on work. New applications are left out, because any file such as a template looks like one.
   */
  public List<Regression> regressions() {
    if (truncated) {
      return List.of(); // An edit that could not be applied would look like a missing item.
    }
    Set<String> existing =
        Applications.find(before, namespace, "", parsedItems::get).all().stream()
            .map(Application::name)
            .collect(Collectors.toSet());
    Map<String, Regression> found = new LinkedHashMap<>();
    for (Application app : applications(List.of())) {
      if (existing.contains(app.name()) || app.name().equals(LayerName.DEFAULTS)) {
        for (ClientSpec client : app.clients(namespace).toList()) {
          for (var labels : findRegression(client, found)) {
            if (!labels.isEmpty()) {
              findRegression(client.withLabels(labels), found);
            }
          }
        }
      }
    }
    return List.copyOf(found.values());
  }

  /** Adds a client's regression, if any. Returns the labels that would change its layers. */
  private Set<SortedMap<String, String>> findRegression(
      ClientSpec client, Map<String, Regression> found) {
    Reads reads = new Reads();
    if (startComparison()) {
      Regression regression = regression(client, reads);
      if (regression == null && reads.hasSpringKey) {
        regression = regression(client.throughConfigServer(), reads);
      }
      if (regression != null) {
        found.putIfAbsent(regression.error().detail(), regression);
      }
    }
    return reads.conditions;
  }

  private @Nullable Regression regression(ClientSpec client, Reads reads) {
    Side old = new Side(before, client, reads);
    if (old.problem != null || reads.items.isEmpty()) {
      return null;
    }
    Side changed = new Side(after, client, reads);
    if (Collections.disjoint(edited, reads.items)) {
      return null;
    }
    // Config Server leaves the references to its clients.
    if (client.configServer() == null) {
      old.merge();
      changed.merge();
    }
    EffectiveException error = changed.problem;
    // A label that one of the client's repositories no longer has is meant to get a 404.
    return old.problem == null && error != null && error.code() != ErrorCode.NOT_FOUND
        ? new Regression(client, error, reads.items)
        : null;
  }

  /** Counts a comparison. Returns false once the limits on work are reached. */
  private boolean startComparison() {
    boolean isExhausted =
        ++comparisons > EffectiveLimits.IMPACT_CONFIGURATIONS_MAX
            || processed.properties() > EffectiveLimits.KEYS_PROPERTIES_MAX
            || processed.chars() > EffectiveLimits.KEYS_MERGED_CHARS_MAX;
    truncated |= isExhausted;
    return !isExhausted;
  }

  /** A configuration that failed before counts as empty, so a fix lists all of its keys. */
  private Effect effect(ClientSpec client, Reads reads) {
    Side old = new Side(before, client, reads);
    Side changed = new Side(after, client, reads);
    if (Collections.disjoint(edited, reads.items)) {
      return Effect.NONE;
    }
    List<String> secrets = editedSecrets.stream().filter(reads.items::contains).toList();
    List<EffectiveDiff.KeyChange> changes = EffectiveDiff.between(old.merge(), changed.merge());
    if (changed.problem != null) {
      return new Effect(List.of(), secrets, changed.problem.detail());
    }
    List<ValueChange> keys =
        changes.stream()
            .map(
                change ->
                    new ValueChange(change.key(), value(change.before()), value(change.after())))
            .filter(change -> change.before == null || !change.before.equals(change.after))
            .toList();
    return new Effect(keys, secrets, null);
  }

  private static @Nullable String value(EffectiveConfig.@Nullable Setting setting) {
    return setting == null ? null : setting.property().value();
  }

  /** What the searches for one client's layers have found. */
  private static final class Reads {
    final Set<String> items = new HashSet<>();
    final Set<SortedMap<String, String>> conditions = new LinkedHashSet<>();
    boolean hasSpringKey;
    boolean hasSpringImport;

    void add(Section section) {
      conditions.add(new TreeMap<>(section.activation().labels()));
      for (String key : section.properties().keySet()) {
        hasSpringKey |= key.startsWith("spring.");
        hasSpringImport |= key.startsWith("spring.config.import");
      }
    }
  }

  /** A client's layers in one state. */
  private final class Side {
    private Layers layers = NO_LAYERS;
    private @Nullable EffectiveException problem;

    Side(State state, ClientSpec client, Reads reads) {
      ParsedItemCache parser = parsedItems.forClient(client);
      ParsedItemCache.Reader recording =
          (item, node) -> {
            reads.items.add(item);
            if (editedSecrets.contains(item) || Content.of(node).isEncrypted()) {
              return EMPTY;
            }
            ParsedItem parsed = parser.get(item, node);
            processed = processed.plus(parsed.size());
            parsed.sections().forEach(reads::add);
            return parsed;
          };
      try {
        layers = LayerSearch.find(state, client, secret -> true, recording);
      } catch (EffectiveException e) {
        problem = e;
      }
      for (Layers.Ignored ignored : layers.ignored()) {
        Node node = Configs.find(state, namespace, ignored.item());
        if (node != null) {
          reads.conditions.add(Variant.of(ignored.item(), node).conditions());
        }
      }
    }

    EffectiveConfig merge() {
      try {
        EffectiveConfig merged = EffectiveConfig.of(layers, true);
        processed = processed.plus(ConfigSize.of(0, merged.values().values()));
        return merged;
      } catch (EffectiveException e) {
        problem = e;
        // Resolving may have run up to its limit before it failed.
        processed = processed.plus(new ConfigSize(0, 0, EffectiveLimits.RESOLVED_CHARS_MAX, 0));
        return EffectiveConfig.of(NO_LAYERS, false);
      }
    }
  }
}
