package dev.muster.config.check;

import dev.muster.config.application.ChangeAnalysis.Comparison;
import dev.muster.config.application.ChangeAnalysis.ValueChange;
import dev.muster.config.application.RevealedEnvFiles;
import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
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

  /** Finds what a change takes from the running processes that read its items. */
  public static LostKeys of(ChangeImpact impact, RevealedEnvFiles revealed) {
    Map<String, Shrinkage> shrunk = new TreeMap<>();
    if (impact.state.tree().find(NamespaceNodes.processes(impact.namespace)) != null) {
      for (Preview.Edit edit : impact.edits) {
        shrunk.compute(edit.item(), (item, none) -> Shrinkage.of(impact, edit, revealed));
      }
    }
    Set<Loss> found = new LinkedHashSet<>();
    if (shrunk.isEmpty()) {
      return new LostKeys(found, true);
    }
    shrunk.forEach((item, shrinkage) -> addDirectReaders(impact, item, shrinkage, found));
    // In an effective configuration, another layer may still set the keys.
    for (ClientSpec client : impact.requestsOf(shrunk.keySet())) {
      Comparison comparison = impact.applications().compare(client, revealed);
      if (comparison == null) {
        return new LostKeys(found, false);
      }
      Map<String, Shrinkage> layers = new TreeMap<>(shrunk);
      layers.keySet().retainAll(comparison.items());
      layers.forEach((item, shrinkage) -> {
        if (shrinkage.isOpaque()) {
          found.add(
              new Loss(client.app(), client.profiles(), List.of(), List.of(), null, Set.of(item)));
        }
      });
      lossOf(client, comparison, layers).ifPresent(found::add);
    }
    return new LostKeys(found, impact.reads() != null);
  }

  /** Adds the losses of the processes that read an item by itself. */
  private static void addDirectReaders(
      ChangeImpact impact, String item, Shrinkage shrinkage, Set<Loss> found) {
    List<String> keys = withoutLaterElements(shrinkage.removed().stream());
    List<String> emptied = withoutHeadings(shrinkage.emptied().stream(), keys);
    if (shrinkage.isOpaque() || !keys.isEmpty() || !emptied.isEmpty()) {
      ProcessIndex.of(impact.state, impact.namespace).running(Set.of(item), Set.of()).stream()
          .filter(process ->
              process
                  .readings()
                  .anyMatch(at -> !at.isEffective() && at.revisions().containsKey(item)))
          .map(process -> Objects.requireNonNullElse(process.application(), ""))
          .forEach(name -> found.add(new Loss(name, List.of(), keys, emptied, null, Set.of(item))));
    }
  }

  private static Optional<Loss> lossOf(
      ClientSpec client, Comparison comparison, Map<String, Shrinkage> layers) {
    List<ValueChange> changes = comparison.effect().keys();
    List<String> keys =
        withoutLaterElements(
            changes.stream().filter(change -> change.after() == null).map(ValueChange::key));
    Set<String> valueless = new HashSet<>();
    layers.values().forEach(layer -> valueless.addAll(layer.emptied()));
    List<String> emptied =
        withoutHeadings(
            changes.stream()
                .filter(change -> "".equals(change.after()))
                .filter(change -> change.before() != null || valueless.contains(change.key()))
                .map(ValueChange::key),
            keys);
    return keys.isEmpty() && emptied.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Loss(
                client.app(),
                client.profiles(),
                keys,
                emptied,
                firstMove(keys, layers),
                comparison.items()));
  }

  private static @Nullable Move firstMove(List<String> lost, Map<String, Shrinkage> layers) {
    for (String key : lost) {
      for (var layer : layers.entrySet()) {
        String condition = layer.getValue().conditions().get(key);
        if (condition != null) {
          return new Move(layer.getKey(), key, condition);
        }
      }
    }
    return null;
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

  private static List<String> withoutLaterElements(Stream<String> keys) {
    return keys.filter(LATER_ELEMENT.asMatchPredicate().negate()).toList();
  }
}
