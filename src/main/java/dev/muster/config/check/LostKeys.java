package dev.muster.config.check;

import dev.muster.config.application.ItemWrite;
import dev.muster.config.application.process.EnvFileReaders;
import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.ConfigSize;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.parse.Section;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.format.Property.ValueKind;
import dev.muster.store.core.Node;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a change takes from running processes. A lost key usually makes an application fall back to
 * a default without any error, as after a misspelt key or an empty upload.
 *
 * @param isComplete false if a limit has ended the search
 */
public record LostKeys(Set<Loss> found, boolean isComplete) {
  /** A list that only gets shorter keeps its key. */
  private static final Pattern LATER_ELEMENT = Pattern.compile(".*\\[[1-9]\\d*]");

  private static final ParsedItem NO_KEYS = new ParsedItem(List.of(), null, ConfigSize.NONE);

  /**
   * What the processes of one application and profile lose.
   *
   * @param application empty if the processes name none
   * @param keys empty, like {@code emptied}, if they lose all of one item whose keys are secret or
   *     unknown
   * @param emptied the keys that get an empty value
   * @param move the first lost key that is still set, but for other processes
   * @param items the items whose content this discloses
   */
  public record Loss(
      String application,
      List<String> profiles,
      List<String> keys,
      List<String> emptied,
      @Nullable Move move,
      Set<String> items) {}

  /** A key that an item sets under a new condition, such as a misspelt profile. */
  public record Move(String item, String key, String condition) {}

  /** Two versions of an edited item. */
  private record Versions(String item, ParsedItem before, ParsedItem after) {
    /** Returns what changes for a process that reads the item by itself, with all its sections. */
    List<ValueChange> changes() {
      return ValueChange.between(valuesOf(before), valuesOf(after));
    }

    private static Map<String, String> valuesOf(ParsedItem version) {
      Map<String, String> values = new HashMap<>();
      version.forEach(
          (key, property) -> values.merge(key, property.value(), (a, b) -> a.isEmpty() ? a : b));
      return values;
    }

    /** In YAML, a key has no value if that is unquoted and starts with an ampersand or a hash. */
    boolean addsWithoutValue(String key) {
      return adding(key)
          .anyMatch(
              at -> Objects.requireNonNull(at.properties().get(key)).kind() == ValueKind.NULL);
    }

    Stream<Move> moves(String key) {
      return adding(key)
          .filter(section -> !section.condition().isEmpty())
          .map(section -> new Move(item, key, section.condition()));
    }

    /** Returns the sections that set a key which had no value under their condition. */
    private Stream<Section> adding(String key) {
      return after.sections().stream()
          .filter(section -> section.properties().containsKey(key))
          .filter(section ->
              before.sections().stream()
                  .noneMatch(old ->
                      old.properties().containsKey(key)
                          && old.condition().equals(section.condition())));
    }
  }

  /**
   * Finds what a change takes from the running processes that read its items.
   *
   * @param isRenamed tests a deleted item. An effective configuration finds such an item under its
   *     new name, or else the change is a {@code drop}.
   */
  public static LostKeys of(ChangeImpact impact, ShownValues values, Predicate<String> isRenamed) {
    Set<Loss> found = new LinkedHashSet<>();
    if (impact.state.tree().find(NamespaceNodes.processes(impact.namespace)) == null) {
      return new LostKeys(found, true);
    }
    // Only these edits can take anything away, so the readers of the others are not compared.
    NavigableSet<String> cleared = new TreeSet<>();
    NavigableMap<String, Versions> shrunk = new TreeMap<>();
    for (Preview.Edit edit : impact.edits) {
      Node node = Configs.find(impact.state, impact.namespace, edit.item());
      if (node != null && clearsUnknownKeys(edit, node)) {
        cleared.add(edit.item());
      } else {
        shrunk.compute(edit.item(), (item, none) -> ifShrinking(impact, values, edit, node));
      }
    }

    for (String item : cleared) {
      directReaders(impact, item).forEach(name -> found.add(lossOfAll(name, List.of(), item)));
    }
    shrunk.forEach((item, versions) -> {
      List<String> names = directReaders(impact, item).toList();
      List<ValueChange> changes = names.isEmpty() ? List.of() : versions.changes();
      names.stream()
          .flatMap(name -> lossOf(name, List.of(), changes, List.of(versions), Set.of(item)))
          .forEach(found::add);
    });

    // In an effective configuration, another layer may still set the keys.
    List<String> items = Stream.concat(cleared.stream(), shrunk.keySet().stream()).toList();
    for (ClientSpec client : items.isEmpty() ? Set.<ClientSpec>of() : impact.requestsOf(items)) {
      ShownValues.Effect effect = values.effectOn(client);
      if (effect == null) {
        return new LostKeys(found, false);
      }
      List<String> read = effect.items().stream().sorted().toList();
      read.stream()
          .filter(item -> cleared.contains(item) && !isRenamed.test(item))
          .forEach(item -> found.add(lossOfAll(client.app(), client.profiles(), item)));
      List<Versions> layers = read.stream().map(shrunk::get).filter(Objects::nonNull).toList();
      lossOf(client.app(), client.profiles(), effect.keys(), layers, effect.items())
          .forEach(found::add);
    }
    return new LostKeys(found, items.isEmpty() || impact.reads() != null);
  }

  /** Returns whether an edit deletes or empties an item whose keys cannot be named. */
  private static boolean clearsUnknownKeys(Preview.Edit edit, Node node) {
    return (edit.content() == null || edit.content().data().isEmpty())
        && !node.data().isEmpty()
        && (edit.writesSecret()
            || !hasKeys(edit.item(), Content.of(node))
            || ParsedItemCache.SHARED.peekOrParse(edit.item(), node).error() != null);
  }

  /**
   * Returns null if no reader can lose a key, or if the caller may not know. The node is null for a
   * new item, whose empty values may override those of other layers.
   */
  private static @Nullable Versions ifShrinking(
      ChangeImpact impact, ShownValues values, Preview.Edit edit, @Nullable Node node) {
    String item = edit.item();
    if (node != null && EnvFileReaders.isEnvFile(impact.state, impact.namespace, item)) {
      List<ParsedItem> both = values.versionsOfEnvFile(item);
      return both.isEmpty() || both.getLast().error() != null
          ? null
          : new Versions(item, both.getFirst(), both.getLast());
    }
    if (edit.writesSecret() || (node != null && !hasKeys(item, Content.of(node)))) {
      return null;
    }
    Content next = edit.content();
    ParsedItem before = node == null ? NO_KEYS : ParsedItemCache.SHARED.peekOrParse(item, node);
    ParsedItem after =
        next != null && hasKeys(item, next) ? ParsedItemCache.SHARED.parse(item, next) : NO_KEYS;
    return ItemWrite.keepsValues(before, after) ? null : new Versions(item, before, after);
  }

  private static boolean hasKeys(String item, Content content) {
    return !content.isEncrypted() && content.format(item).isStructured();
  }

  /** Returns the applications whose processes read an item by itself, with "" for no name. */
  private static Stream<String> directReaders(ChangeImpact impact, String item) {
    return ProcessIndex.of(impact.state, impact.namespace).running(Set.of(item), Set.of()).stream()
        .filter(process ->
            process
                .readings()
                .anyMatch(at -> !at.isEffective() && at.revisions().containsKey(item)))
        .map(process -> Objects.requireNonNullElse(process.application(), ""))
        .distinct();
  }

  private static Loss lossOfAll(String application, List<String> profiles, String item) {
    return new Loss(application, profiles, List.of(), List.of(), null, Set.of(item));
  }

  /** Returns the loss among a reader's changes, if there is one. */
  private static Stream<Loss> lossOf(
      String application,
      List<String> profiles,
      List<ValueChange> changes,
      List<Versions> layers,
      Set<String> items) {
    List<String> keys =
        changes.stream()
            .filter(change -> change.after() == null)
            .map(ValueChange::key)
            .filter(LATER_ELEMENT.asMatchPredicate().negate())
            .toList();
    List<String> emptied =
        withoutHeadings(
            changes.stream()
                .filter(change -> "".equals(change.after()))
                .filter(change ->
                    change.before() != null
                        || layers.stream().anyMatch(layer -> layer.addsWithoutValue(change.key())))
                .map(ValueChange::key),
            keys);
    Move move =
        keys.stream()
            .flatMap(key -> layers.stream().flatMap(layer -> layer.moves(key)))
            .findFirst()
            .orElse(null);
    return keys.isEmpty() && emptied.isEmpty()
        ? Stream.empty()
        : Stream.of(new Loss(application, profiles, keys, emptied, move, items));
  }

  /** Leaves out a key such as {@code db} that is empty only because {@code db.url} is lost. */
  private static List<String> withoutHeadings(Stream<String> emptied, List<String> lost) {
    NavigableSet<String> sorted = new TreeSet<>(lost);
    Predicate<String> startsLostKey =
        prefix -> Objects.requireNonNullElse(sorted.ceiling(prefix), "").startsWith(prefix);
    return emptied
        .filter(key -> !startsLostKey.test(key + ".") && !startsLostKey.test(key + "["))
        .toList();
  }
}
