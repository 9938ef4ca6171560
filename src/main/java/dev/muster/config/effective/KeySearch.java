package dev.muster.config.effective;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.effective.merge.EffectiveConfig.Setting;
import dev.muster.config.effective.merge.Template;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Content;
import dev.muster.format.Property;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds where keys are defined and referenced in a namespace, and which applications they affect.
 * It examines structured items up to {@link EffectiveLimits#KEYS_ITEMS_MAX} and {@link
 * EffectiveLimits#KEYS_BYTES_MAX}, and skips secrets and items that do not parse.
 */
public final class KeySearch {
  private static final int PAGE_ITEMS = 500;

  private final State state;
  private final String namespace;
  private final EffectiveConfigs configs;
  private final ParsedItemCache parsed;
  private Predicate<String> visible = item -> true;
  private boolean truncated;
  private long mergedProperties;
  private long mergedChars;
  private long resultChars;

  private record Item(String name, Node node, ParsedItem parsed) {}

  /** A definition of a key. The type's name is released as an OpenAPI schema. */
  public record Place(String item, int line, String value, long revision) {}

  /**
   * A property that references the key literally, not through a key built from other references.
   * The type's name is released as an OpenAPI schema.
   */
  public record User(String key, String item, int line, String value) {}

  /**
   * A configuration, for clients without labels, that defines or references the key. {@code
   * through} lists the keys that depend on it; {@code problem} is why it cannot be computed.
   */
  public record AffectedApplication(
      String app,
      @Nullable String profile,
      @Nullable String item,
      @Nullable Integer line,
      @Nullable String value,
      List<String> through,
      @Nullable String problem) {}

  /** The definitions of a key, the references to it and the affected configurations. */
  public record Uses(
      List<Place> definitions,
      List<User> references,
      List<AffectedApplication> affected,
      boolean truncated) {}

  public record Key(String key, List<String> items) {}

  /** A page of keys. {@code truncated} is true if a limit cut the search short. */
  public record Page(List<Key> keys, boolean more, boolean truncated) {}

  KeySearch(State state, String namespace, EffectiveConfigs configs, ParsedItemCache parsed) {
    this.state = state;
    this.namespace = namespace;
    this.configs = configs;
    this.parsed = parsed;
  }

  /** Restricts the search to some items, and to the configurations that read no others. */
  public KeySearch only(Predicate<String> items) {
    visible = items;
    return this;
  }

  /** Visits the items one at a time, because all parsed items together could exhaust the heap. */
  private void forEachItem(Consumer<Item> action) {
    String after = "";
    int examined = 0;
    long bytes = 0;
    long properties = 0;
    ConfigPages.Page page;
    do {
      page = ConfigPages.page(state, namespace, "", after, PAGE_ITEMS);
      for (ConfigPages.Item item : page.items()) {
        after = item.name();
        Content content = Content.of(item.node());
        if (!visible.test(item.name())
            || content.isEncrypted()
            || !content.format(item.name()).isStructured()) {
          continue;
        }
        examined++;
        bytes += item.node().data().length();
        if (examined > EffectiveLimits.KEYS_ITEMS_MAX || bytes > EffectiveLimits.KEYS_BYTES_MAX) {
          truncated = true;
          return;
        }
        ParsedItem parsedItem = parsed.peekOrParse(item.name(), item.node());
        properties += parsedItem.size().properties();
        if (properties > EffectiveLimits.KEYS_PROPERTIES_MAX) {
          truncated = true;
          return;
        }
        action.accept(new Item(item.name(), item.node(), parsedItem));
      }
    } while (page.more());
  }

  /** Returns the keys with a prefix in sorted order, starting after the given key. */
  public Page page(String prefix, String after, int limit) {
    SortedMap<String, List<String>> found = new TreeMap<>();
    forEachItem(item -> {
      Set<String> keys = new LinkedHashSet<>();
      item.parsed.forEach((key, property) -> keys.add(key));
      for (String key : keys) {
        if (key.startsWith(prefix) && key.compareTo(after) > 0) {
          List<String> names = found.computeIfAbsent(key, name -> new ArrayList<>());
          if (tryReserve(names, item.name.length())) {
            names.add(item.name);
          }
          if (found.size() > limit + 1) {
            List<String> dropped = Objects.requireNonNull(found.pollLastEntry()).getValue();
            resultChars -= dropped.stream().mapToLong(String::length).sum();
          }
        }
      }
    });
    List<Key> keys = new ArrayList<>();
    found.forEach((key, names) -> keys.add(new Key(key, List.copyOf(names))));
    boolean more = keys.size() > limit;
    return new Page(more ? keys.subList(0, limit) : keys, more, truncated);
  }

  /**
   * Finds a key's definitions and everything that depends on it.
   *
   * @param readers returns the configurations of the applications that read any of some items
   */
  public Uses uses(String key, Function<Set<String>, List<ClientSpec>> readers) {
    List<Place> definitions = new ArrayList<>();
    List<User> references = new ArrayList<>();
    forEachItem(item ->
        item.parsed.forEach((defined, property) -> {
          long chars = length(property) + item.name.length();
          if ((defined.equals(key) || property.key().equals(key))
              && tryReserve(definitions, chars)) {
            definitions.add(
                new Place(
                    item.name,
                    property.line(),
                    property.value(),
                    item.node.stat().modifiedRevision()));
          }
          if (keys(property).contains(key) && tryReserve(references, chars)) {
            references.add(new User(defined, item.name, property.line(), property.value()));
          }
        }));
    Set<String> items = new HashSet<>();
    definitions.forEach(place -> items.add(place.item));
    references.forEach(user -> items.add(user.item));
    List<AffectedApplication> affected = findAffected(key, readers.apply(items));
    return new Uses(definitions, references, affected, truncated);
  }

  private boolean tryReserve(List<?> results, long chars) {
    boolean fits =
        results.size() < EffectiveLimits.KEYS_LOCATIONS_MAX
            && resultChars + chars <= EffectiveLimits.KEYS_RESULT_CHARS_MAX;
    resultChars += fits ? chars : 0;
    truncated |= !fits;
    return fits;
  }

  private static long length(Property property) {
    return (long) property.key().length() + property.value().length();
  }

  private List<AffectedApplication> findAffected(String key, List<ClientSpec> clients) {
    List<AffectedApplication> affected = new ArrayList<>();
    int computed = 0;
    for (ClientSpec client : clients) {
      if (++computed > EffectiveLimits.KEYS_CONFIGURATIONS_MAX || isExhausted()) {
        truncated = true;
        break;
      }
      AffectedApplication result = affectedOrNull(client, key);
      if (result != null && tryReserve(affected, length(result, key))) {
        affected.add(result);
      }
    }
    return affected;
  }

  private boolean isExhausted() {
    return mergedProperties > EffectiveLimits.KEYS_PROPERTIES_MAX
        || mergedChars > EffectiveLimits.KEYS_MERGED_CHARS_MAX;
  }

  private static long length(AffectedApplication affected, String key) {
    long length = affected.app.length() + affected.through.stream().mapToLong(String::length).sum();
    return affected.item == null || affected.value == null
        ? length
        : length + key.length() + affected.value.length() + affected.item.length();
  }

  private @Nullable AffectedApplication affectedOrNull(ClientSpec client, String key) {
    String app = client.app();
    String profile = client.profiles().isEmpty() ? null : String.join(",", client.profiles());
    EffectiveConfig effective;
    ReadItems read = new ReadItems();
    try {
      effective = merge(configs.layers(state, client, read));
    } catch (EffectiveException e) {
      return isVisible(app, read.items)
          ? new AffectedApplication(app, profile, null, null, null, List.of(), e.detail())
          : null;
    }
    if (!isVisible(app, read.items)) {
      return null;
    }
    Setting winner = effective.properties().get(key);
    List<String> through = dependents(effective, key);
    if (winner == null) {
      return through.isEmpty()
          ? null
          : new AffectedApplication(app, profile, null, null, null, through, null);
    }
    Property property = winner.property();
    List<String> secrets = effective.layers().withheld();
    if (!secrets.isEmpty()) {
      // An edit of that definition may still concern the application.
      String problem = "The value may come from a secret: " + String.join(", ", secrets) + ".";
      return new AffectedApplication(
          app, profile, winner.layer().item(), property.line(), null, through, problem);
    }
    return new AffectedApplication(
        app, profile, winner.layer().item(), property.line(), property.value(), through, null);
  }

  /**
   * Returns whether a configuration reads only visible items. One of them, or a visible folder,
   * must also have the application's name, which shared items alone do not disclose.
   */
  private boolean isVisible(String app, List<String> items) {
    return items.stream().allMatch(visible)
        && (visible.test(app) || items.stream().anyMatch(item -> item.contains(app)));
  }

  /** Collects the items that a configuration reads, and withholds secrets. */
  private static final class ReadItems implements Viewer {
    final List<String> items = new ArrayList<>();

    @Override
    public boolean mayReveal(String item) {
      return false;
    }

    @Override
    public void checkRead(String item) {
      items.add(item);
    }
  }

  private EffectiveConfig merge(Layers layers) {
    mergedProperties += layers.size().properties();
    mergedChars += layers.size().chars();
    EffectiveConfig effective = EffectiveConfig.of(layers, true);
    for (Setting setting : effective.properties().values()) {
      mergedChars += setting.raw() == null ? 0 : setting.property().value().length();
    }
    return effective;
  }

  /** Returns the keys whose values depend on a key, in breadth-first order. */
  private static List<String> dependents(EffectiveConfig effective, String key) {
    Map<String, List<String>> users = new HashMap<>();
    effective
        .properties()
        .forEach((user, setting) ->
            setting
                .references()
                .forEach(used -> users.computeIfAbsent(used, name -> new ArrayList<>()).add(user)));
    Set<String> found = new LinkedHashSet<>();
    Deque<String> next = new ArrayDeque<>(List.of(key));
    while (!next.isEmpty() && found.size() < EffectiveLimits.KEYS_LOCATIONS_MAX) {
      for (String user : users.getOrDefault(next.remove(), List.of())) {
        if (found.add(user)) {
          next.add(user);
        }
      }
    }
    return List.copyOf(found);
  }

  private static List<String> keys(Property property) {
    try {
      Template template = Template.of(property);
      return template == null ? List.of() : template.keys();
    } catch (EffectiveException e) {
      return List.of();
    }
  }
}
