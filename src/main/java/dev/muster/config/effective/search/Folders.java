package dev.muster.config.effective.search;

import com.google.re2j.Pattern;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a namespace's folders by Ant-style patterns. A folder's prefix is "" or ends in a slash.
 */
public final class Folders {
  private final @Nullable Node root;
  private final RepositoryLayout layout;

  public Folders(State state, String namespace) {
    root = state.tree().find(NamespaceNodes.configs(namespace));
    layout = RepositoryLayout.of(state, namespace);
  }

  /** Returns the folders in which a client's plain files are looked up, the first to try first. */
  public List<String> search(ClientSpec client, List<String> searchPaths) {
    List<String> prefixes = new ArrayList<>();
    layout.prefixes(client).forEach(at -> prefixes.addAll(0, search(at, searchPaths)));
    return prefixes;
  }

  /** Returns the prefixes of a repository and of its folders that each search path matches. */
  List<String> search(String repository, List<String> searchPaths) {
    Set<String> prefixes = new LinkedHashSet<>(List.of(repository));
    searchPaths.forEach(path -> prefixes.addAll(matching(repository + path)));
    prefixes.removeIf(prefix -> !layout.prefixOf(prefix).equals(repository));
    return List.copyOf(prefixes);
  }

  /** Returns the prefixes of the folders that match, ordered by name. */
  List<String> matching(String pattern) {
    List<String> segments = segments(pattern);
    if (segments == null) {
      return List.of();
    }
    List<String> literal = segments.stream().takeWhile(name -> !name.contains("*")).toList();
    String start = String.join("/", literal);
    Node node = find(start);
    if (node == null || node.children().isEmpty()) {
      return List.of();
    }
    String prefix = start.isEmpty() ? "" : start + "/";
    List<String> wildcards = segments.subList(literal.size(), segments.size());
    if (wildcards.isEmpty()) {
      return List.of(prefix);
    }
    SortedSet<String> below = new TreeSet<>();
    collect(node, "", wildcards.contains("**") ? Integer.MAX_VALUE : wildcards.size(), below);
    Pattern regex =
        Pattern.compile(wildcards.stream().map(Folders::regex).collect(Collectors.joining()));
    return below.stream()
        .filter(regex::matches)
        .map(path -> prefix + path.substring(1) + "/")
        .toList();
  }

  /** Returns the item or folder of this name, or the root for "". */
  public @Nullable Node find(String name) {
    Node node = root;
    for (String segment : name.split("/", -1)) {
      node = node == null || segment.isEmpty() ? node : node.child(segment);
    }
    return node;
  }

  /** Splits a path and resolves its dots. Returns null if it leads out of the namespace. */
  public static @Nullable List<String> segments(String path) {
    List<String> segments = new ArrayList<>();
    for (String segment : path.split("/", -1)) {
      if (segment.equals("..")) {
        if (segments.isEmpty()) {
          return null;
        }
        segments.remove(segments.size() - 1);
      } else if (!segment.isEmpty() && !segment.equals(".")) {
        segments.add(segment);
      }
    }
    return segments;
  }

  private static void collect(Node folder, String path, int depth, Set<String> into) {
    folder
        .children()
        .forEach((name, child) -> {
          if (!child.children().isEmpty()) {
            into.add(path + "/" + name);
            EffectiveException.checkLimit(
                "folders below a wildcard", into.size(), EffectiveLimits.FOLDERS_MAX);
            if (depth > 1) {
              collect(child, path + "/" + name, depth - 1, into);
            }
          }
        });
  }

  private static String regex(String segment) {
    return segment.equals("**")
        ? "(?:/[^/]+)*"
        : Stream.of(segment.split("\\*", -1))
            .map(Pattern::quote)
            .collect(Collectors.joining("[^/]*", "/", ""));
  }
}
