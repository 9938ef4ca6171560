package dev.muster.config.effective;

import dev.muster.config.effective.Applications.Application;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.ConfigSize;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.search.ActiveProfiles;
import dev.muster.config.effective.search.LayerSearch;
import dev.muster.config.effective.search.Variant;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.SecretException;
import dev.muster.format.Format;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the effective configurations that fail after a write. The write is not rejected, because
 * related items may be published in any order.
 */
public final class PublishCheck {
  /** A configuration that fails, and the items read until then, which the detail may quote. */
  public record Failure(ClientSpec client, String detail, Set<String> items) {}

  private final State state;
  private final String namespace;
  private final Set<String> written;
  private final Predicate<String> mayReveal;
  private final ParsedItemCache.Reader inlineReader;
  private final ParsedItemCache.Reader reader;
  private final IdentityHashMap<Node, ParsedItem> parsedWritten = new IdentityHashMap<>();
  private ConfigSize processed = ConfigSize.NONE;

  PublishCheck(
      State state,
      String namespace,
      Set<String> written,
      Predicate<String> mayReveal,
      ParsedItemCache.Reader inlineReader,
      ParsedItemCache.Reader reader) {
    this.state = state;
    this.namespace = namespace;
    this.written = written;
    this.mayReveal = mayReveal;
    this.inlineReader = inlineReader;
    // // Memoize the written item: it may not fit the cache, and each client below reads it again.
    this.reader =
        written.size() > 1
            ? reader
            : (item, node) ->
                written.contains(item)
                    ? parsedWritten.computeIfAbsent(node, absent -> reader.read(item, node))
                    : reader.read(item, node);
  }

  /** Returns false if the items obviously break nothing. Fast enough for an event loop. */
  public boolean isNeeded() {
    try {
      return !written.stream().allMatch(this::isSelfContained);
    } catch (ParsedItemCache.NeedsWorkerException e) {
      return true;
    }
  }

  /**
   * Returns the distinct failures of configurations that use any of the written or deleted items.
   * Tries each application with each profile by itself, within the limits of a key search.
   */
  public List<Failure> failures() {
    Map<String, Failure> failures = new LinkedHashMap<>();

    List<Rollout> canaries =
        ChangeRollout.list(state, namespace).stream()
            .filter(rollout -> !Collections.disjoint(written, rollout.itemNames()))
            .map(ChangeRollout::first)
            .filter(rollout -> !rollout.isHalted())
            .toList();
    for (ClientSpec client : clients()) {
      Failure failure = findFailure(client, canaries);
      if (failure != null) {
        failures.putIfAbsent(failure.detail(), failure);
      }
      if (failures.size() == EffectiveLimits.WARNINGS_MAX
          || processed.properties() > EffectiveLimits.KEYS_PROPERTIES_MAX
          || processed.chars() > EffectiveLimits.KEYS_MERGED_CHARS_MAX) {
        break;
      }
    }
    parsedWritten.clear();
    return List.copyOf(failures.values());
  }

  /**
   * Returns whether an item is a small layer of literal values, which cannot break a configuration.
   * This lets most writes skip the search.
   */
  private boolean isSelfContained(String item) {
    Node node = Configs.find(state, namespace, item);
    if (node == null) {
      return item.contains(".") && Format.ofName(item).filter(Format::isStructured).isEmpty();
    }
    Format format = Content.of(node).format(item);
    if (!format.isStructured() && LayerName.parse(item) == null) {
      return true;
    }
    if (Rollouts.find(state, namespace, item) != null) {
      return false;
    }
    ParsedItem parsed = inlineReader.read(item, node);
    return parsed.error() == null
        && parsed.size().references() == 0
        && !parsed.size().isLarge()
        && parsed.sections().stream()
            .allMatch(
                section ->
                    section.includes().isEmpty()
                        && section.properties().keySet().stream()
                            .allMatch(PublishCheck::isHarmlessKey));
  }

  private static boolean isHarmlessKey(String key) {
    return key.length() <= EffectiveLimits.KEY_CHARS_MAX && !key.startsWith(ActiveProfiles.PREFIX);
  }

  /** Returns the clients to try, those of the items' own applications first. */
  private List<ClientSpec> clients() {
    LayerName single = written.size() == 1 ? LayerName.parse(written.iterator().next()) : null;
    String folder =
        single != null && single.profileAfter(LayerName.DEFAULTS) != null ? single.folder() : "";
    Applications found = Applications.find(state, namespace, folder, reader);
    Application defaults = new Application(LayerName.DEFAULTS, found.sharedProfiles(), List.of());
    Set<SortedMap<String, String>> labelSets = new LinkedHashSet<>(List.of(new TreeMap<>()));
    for (String item : written) {
      Node node = Configs.find(state, namespace, item);
      if (node != null) {
        labelSets.add(Variant.of(item, node).conditions());
      }
    }
    return Stream.concat(found.all().stream(), Stream.of(defaults))
        .sorted(Comparator.comparing(app -> Collections.disjoint(written, app.items())))
        .flatMap(app -> app.clients(namespace))
        .flatMap(client -> labelSets.stream().map(client::withLabels))
        .limit(EffectiveLimits.KEYS_CONFIGURATIONS_MAX)
        .toList();
  }

  private @Nullable Failure findFailure(ClientSpec client, List<Rollout> canaries) {
    Set<String> used = new HashSet<>();
    try {
      Layers layers =
          LayerSearch.find(
              state,
              client,
              new RecordingViewer(mayReveal, canaries, used),
              (item, node) -> {
                ParsedItem parsed = reader.read(item, node);
                processed = processed.plus(parsed.size());
                return parsed;
              });
      if (!Collections.disjoint(written, used)) {
        processed =
            processed.plus(ConfigSize.of(0, EffectiveConfig.of(layers, true).values().values()));
      }
      return null;
    } catch (EffectiveException | SecretException e) {
      return Collections.disjoint(written, used)
          ? null
          : new Failure(client, String.valueOf(e.getMessage()), used);
    }
  }

  /** A viewer that receives the canaries of the written items and records which items are read. */
  private record RecordingViewer(
      Predicate<String> revealed, List<Rollout> canaries, Set<String> used) implements Viewer {
    @Override
    public boolean mayReveal(String item) {
      return revealed.test(item);
    }

    @Override
    public void checkRead(String item) {
      used.add(item);
    }

    @Override
    public boolean receives(Rollout rollout) {
      return canaries.stream().anyMatch(rollout::sharesPlanWith);
    }
  }
}
