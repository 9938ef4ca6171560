package dev.muster.bridge.nacos;

import dev.muster.bridge.follow.KeyProblem;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.outbound.RemoteException;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds the applications in Muster's Dubbo mappings to those in Nacos.
 *
 * <p>A Dubbo provider adds its application's name to the configuration {@code mapping/INTERFACE},
 * which consumers read to find the application. Providers on both sides write it, so unlike other
 * configurations it must flow both ways. It is a comma-separated set, which merges without
 * conflict.
 */
final class DubboMappings {
  private static final String GROUP = "mapping";

  /** The items whose applications are all in Nacos, with the revision that last changed each. */
  final Map<String, Long> merged = new HashMap<>();

  final List<KeyProblem> problems = new ArrayList<>();

  /** Reads and writes the configurations in Nacos by item name. */
  interface Nacos {
    /** Returns the content, or an empty string if the configuration does not exist. */
    String read(String item);

    /** Replaces the content, and fails if it is no longer {@code before}. */
    void replace(String item, String before, String after);
  }

  private DubboMappings() {}

  /** Merges the mappings that match the predicate. One that fails becomes a problem. */
  static DubboMappings merge(State state, String namespace, Predicate<String> isDue, Nacos nacos) {
    var result = new DubboMappings();
    for (String name : state.tree().children(NamespaceNodes.item(namespace, GROUP)).keySet()) {
      String item = GROUP + "/" + name;
      Node node = Configs.find(state, namespace, item);
      if (node != null && isDue.test(item) && !Releases.wasSecret(state, namespace, item)) {
        result.merge(item, node, nacos);
      }
    }
    return result;
  }

  private void merge(String item, Node node, Nacos nacos) {
    try {
      String before = nacos.read(item);
      Set<String> all = applications(new String(node.data().array(), StandardCharsets.UTF_8));
      if (!applications(before).containsAll(all)) {
        all.addAll(applications(before));
        nacos.replace(item, before, String.join(",", all));
      }
      merged.put(item, node.stat().modifiedRevision());
    } catch (RemoteException failure) {
      problems.add(
          new KeyProblem(
              item, "Dubbo's consumers on Nacos lack this mapping: " + failure.getMessage()));
    }
  }

  private static Set<String> applications(String content) {
    return Stream.of(content.split(","))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }
}
