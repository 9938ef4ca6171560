package dev.muster.config.application.process;

import dev.muster.config.application.ChangeAnalysis;
import dev.muster.config.application.ChangeAnalysis.Comparison;
import dev.muster.config.application.ChangeAnalysis.ValueChange;
import dev.muster.config.application.RevealedEnvFiles;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.item.Configs;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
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

  /** Examines edits that {@code before} does not have yet. Call it on a worker. */
  public static LostKeys of(
      State before, String namespace, List<Preview.Edit> edits, RevealedEnvFiles revealed) {
    Map<String, Shrinkage> shrunk = new TreeMap<>();
    Set<String> created = new HashSet<>();
    if (hasProcesses(before, namespace)) {
      for (Preview.Edit edit : edits) {
        Node node = Configs.find(before, namespace, edit.item());
        Shrinkage shrinkage = Shrinkage.of(node, edit);
        if (shrinkage == null
            && node != null
            && EnvFileReaders.isEnvFile(before, namespace, edit.item())) {
          shrinkage = Shrinkage.ofEnvFile(node, edit, revealed);
        }
        if (shrinkage != null) {
          shrunk.put(edit.item(), shrinkage);
          if (node == null) {
            created.add(edit.item());
          }
        }
      }
    }
    Set<Loss> found = new LinkedHashSet<>();
    Set<ClientSpec> clients = new LinkedHashSet<>();
    for (Use use : uses(before, namespace, shrunk.keySet())) {
      Shrinkage shrinkage = Objects.requireNonNull(shrunk.get(use.item));
      ClientSpec client = use.client;
      List<String> keys = withoutLaterElements(shrinkage.removed().stream());
      List<String> emptied = withoutHeadings(shrinkage.emptied().stream(), keys);
      if (client != null && !shrinkage.isOpaque()) {
        clients.add(client); // Another layer may still set the keys.
      } else if (shrinkage.isOpaque() || !keys.isEmpty() || !emptied.isEmpty()) {
        List<String> profiles = client == null ? List.of() : client.profiles();
        found.add(new Loss(use.application, profiles, keys, emptied, null, Set.of(use.item)));
      }
    }
    if (clients.isEmpty() && created.isEmpty()) {
      return new LostKeys(found, true);
    }
    ChangeAnalysis analysis = ChangeAnalysis.of(before, namespace, edits);
    if (!created.isEmpty()) {
      clients.addAll(futureReaders(before, namespace, analysis, created));
    }
    for (ClientSpec client : clients) {
      Comparison comparison = analysis.compare(client, revealed);
      if (comparison == null) {
        return new LostKeys(found, false);
      }
      lossOf(client, comparison, shrunk).ifPresent(found::add);
    }
    return new LostKeys(found, true);
  }

  /** Returns whether an edit obviously takes nothing from the readers of its item. */
  public static boolean areImpossible(ParsedItem before, ParsedItem after) {
    return Shrinkage.keepsValues(before, after);
  }

  /** A way in which running processes read an item: alone, or as a layer of a client. */
  private record Use(String application, @Nullable ClientSpec client, String item) {}

  private static Set<Use> uses(State state, String namespace, Set<String> items) {
    Set<Use> uses = new LinkedHashSet<>();
    if (items.isEmpty()) {
      return uses;
    }
    for (ClientProcess process : ProcessIndex.of(state, namespace).concernedBy(items, Set.of())) {
      if (process.isEnded()) {
        continue;
      }
      String application = Objects.requireNonNullElse(process.application(), "");
      for (Reading reading : process.readings().toList()) {
        reading.revisions().keySet().stream()
            .filter(items::contains)
            .forEach(item -> uses.add(new Use(application, reading.spec(namespace), item)));
      }
    }
    return uses;
  }

  /** Returns the running configurations of the applications that will read some new items. */
  private static List<ClientSpec> futureReaders(
      State state, String namespace, ChangeAnalysis analysis, Set<String> items) {
    Map<String, Set<String>> readers = analysis.readers();
    Set<String> applications = new HashSet<>();
    items.forEach(item -> applications.addAll(readers.getOrDefault(item, Set.of())));
    return ProcessIndex.of(state, namespace).concernedBy(Set.of(), applications).stream()
        .filter(process -> !process.isEnded())
        .flatMap(ClientProcess::readings)
        .flatMap(reading -> Stream.ofNullable(reading.spec(namespace)))
        .toList();
  }

  private static Optional<Loss> lossOf(
      ClientSpec client, Comparison comparison, Map<String, Shrinkage> shrunk) {
    List<ValueChange> changes = comparison.effect().keys();
    List<String> keys =
        withoutLaterElements(
            changes.stream().filter(change -> change.after() == null).map(ValueChange::key));
    Map<String, Shrinkage> layers = new TreeMap<>(shrunk);
    layers.keySet().retainAll(comparison.items());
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

  private static boolean hasProcesses(State state, String namespace) {
    return state.tree().find(NamespaceNodes.processes(namespace)) != null;
  }
}
