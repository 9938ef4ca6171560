package dev.muster.config.application.process;

import dev.muster.config.application.ChangeAnalysis;
import dev.muster.config.application.HarmlessWrites;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.parse.Section;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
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
   * @param keys empty if they lose all of one item whose keys are secret or unknown
   * @param items the items whose content this discloses
   */
  public record Loss(
      String application, List<String> profiles, List<String> keys, Set<String> items) {}

  /** Examines edits that {@code before} does not have yet. Call it on a worker. */
  public static LostKeys of(State before, String namespace, List<Preview.Edit> edits) {
    Map<String, Shrinkage> shrunk = new HashMap<>();
    if (hasProcesses(before, namespace)) {
      for (Preview.Edit edit : edits) {
        Node node = Configs.find(before, namespace, edit.item());
        Shrinkage shrinkage = node == null ? null : Shrinkage.of(node, edit);
        if (shrinkage != null) {
          shrunk.put(edit.item(), shrinkage);
        }
      }
    }
    Set<Loss> found = new LinkedHashSet<>();
    Set<ClientSpec> clients = new LinkedHashSet<>();
    for (Use use : uses(before, namespace, shrunk.keySet())) {
      Shrinkage shrinkage = Objects.requireNonNull(shrunk.get(use.item));
      ClientSpec client = use.client;
      if (client != null && !shrinkage.isOpaque) {
        clients.add(client); // Another layer may still set the keys.
      } else if (shrinkage.isOpaque || !shrinkage.keys.isEmpty()) {
        found.add(
            new Loss(
                use.application,
                client == null ? List.of() : client.profiles(),
                shrinkage.keys,
                Set.of(use.item)));
      }
    }
    boolean isComplete =
        clients.isEmpty()
            || addEffective(ChangeAnalysis.of(before, namespace, edits), clients, found);
    return new LostKeys(found, isComplete);
  }

  /** Returns false if a write has obviously removed nothing. Fast enough for an event loop. */
  public static boolean arePossible(State before, State after, String namespace, String item) {
    Node old = hasProcesses(before, namespace) ? Configs.find(before, namespace, item) : null;
    if (old == null) {
      return false;
    }
    Node written = Configs.find(after, namespace, item);
    if (written == null || !hasKeys(item, Content.of(old))) {
      return written == null || written.data().isEmpty();
    }
    try {
      var reader = ParsedItemCache.SHARED.inlineReader();
      return !keepsKeys(reader.read(item, old), reader.read(item, written));
    } catch (ParsedItemCache.NeedsWorkerException e) {
      return true;
    }
  }

  /**
   * What an edit removes from its own item.
   *
   * @param isOpaque whether it deletes or empties an item whose keys cannot be named
   */
  private record Shrinkage(List<String> keys, boolean isOpaque) {
    /** Returns null if no reader can lose anything. */
    static @Nullable Shrinkage of(Node node, Preview.Edit edit) {
      Content next = edit.content();
      boolean isEmptied = next == null || next.data().isEmpty();
      ParsedItem old =
          hasKeys(edit.item(), Content.of(node))
              ? ParsedItemCache.SHARED.peekOrParse(edit.item(), node)
              : null;
      ItemMetadata metadata = edit.metadata();
      if (old == null
          || (metadata != null && metadata.isSecret())
          || (next != null && next.isEncrypted())) {
        return isEmptied && !node.data().isEmpty() ? new Shrinkage(List.of(), true) : null;
      }
      Set<String> keys = new TreeSet<>();
      old.forEach((key, property) -> keys.add(key));
      if (next != null && hasKeys(edit.item(), next)) {
        ParsedItem parsed = ParsedItemCache.SHARED.parse(edit.item(), next);
        if (keepsKeys(old, parsed)) {
          return null;
        }
        parsed.forEach((key, property) -> keys.remove(key));
      }
      return new Shrinkage(withoutLaterElements(keys.stream()), isEmptied && old.error() != null);
    }
  }

  /** A way in which running processes read an item: alone, or as a layer of a client. */
  private record Use(String application, @Nullable ClientSpec client, String item) {}

  private static Set<Use> uses(State state, String namespace, Set<String> items) {
    Set<Use> uses = new LinkedHashSet<>();
    if (items.isEmpty()) {
      return uses;
    }
    for (ClientProcess process : Processes.unjoined(state, namespace)) {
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

  /** Adds the losses of effective configurations, and returns whether it has compared them all. */
  private static boolean addEffective(
      ChangeAnalysis analysis, Set<ClientSpec> clients, Set<Loss> found) {
    for (ClientSpec client : clients) {
      ChangeAnalysis.Comparison comparison = analysis.compare(client);
      if (comparison == null) {
        return false;
      }
      List<String> keys =
          withoutLaterElements(
              comparison.effect().keys().stream()
                  .filter(change -> change.after() == null)
                  .map(ChangeAnalysis.ValueChange::key));
      if (!keys.isEmpty()) {
        found.add(new Loss(client.app(), client.profiles(), keys, comparison.items()));
      }
    }
    return true;
  }

  /** Returns whether each section keeps its condition and its keys, and selects no other layer. */
  private static boolean keepsKeys(ParsedItem before, ParsedItem after) {
    return before.error() == null
        && before.sections().stream()
            .allMatch(
                old ->
                    HarmlessWrites.isHarmless(old)
                        && after.sections().stream().anyMatch(next -> keepsKeys(old, next)));
  }

  private static boolean keepsKeys(Section before, Section after) {
    return after.condition().equals(before.condition())
        && after.properties().keySet().containsAll(before.properties().keySet());
  }

  private static List<String> withoutLaterElements(Stream<String> keys) {
    return keys.filter(LATER_ELEMENT.asMatchPredicate().negate()).toList();
  }

  private static boolean hasKeys(String item, Content content) {
    return !content.isEncrypted() && content.format(item).isStructured();
  }

  private static boolean hasProcesses(State state, String namespace) {
    return state.tree().find(NamespaceNodes.processes(namespace)) != null;
  }
}
