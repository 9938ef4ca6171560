package dev.muster.config.effective.layer;

import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.error.ErrorCode;
import dev.muster.format.Wildcards;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The folders that hold a namespace's Git repositories, and which clients read them.
 *
 * <p>The layout is the item {@value #ITEM}, so that it is reviewed, rolled out and restored
 * together with the files. Each line is an {@link Entry}: a folder and its patterns, separated by
 * spaces.
 *
 * @param entries highest precedence first
 */
public record RepositoryLayout(List<Entry> entries) {
  public static final String ITEM = ".muster-repositories";

  /** The repositories of one namespace. */
  public static final int REPOSITORIES_MAX = 64;

  /** The folder of a repository that lacks the branch or tag of the other ones. */
  public static final String MISSING = "-";

  private static final RepositoryLayout SINGLE =
      new RepositoryLayout(List.of(new Entry("", List.of())));

  /**
   * A repository. One without patterns is a layer, as in Config Server's {@code composite}. One
   * with patterns replaces the layer before it for the matching clients, as in {@code repos}.
   *
   * @param prefix of its items' names; empty or ending in a slash
   * @param patterns such as {@code cart*} or {@code cart/prod}
   */
  public record Entry(String prefix, List<String> patterns) {
    /** Like Config Server, needs a match both of one profile and of all of them as a list. */
    private boolean matches(String apps, List<String> profiles) {
      return matches(apps + "/" + String.join(",", profiles))
          && profiles.stream().anyMatch(profile -> matches(apps + "/" + profile));
    }

    private boolean matches(String client) {
      return patterns.stream()
          .flatMap(text -> Stream.of(text, text + (text.contains("/") ? ",*" : "/*")))
          .anyMatch(pattern -> Wildcards.matches(pattern, client));
    }
  }

  /** Returns the prefix of the items of a repository, whose name is empty if it is the first. */
  public static String prefix(String repository) {
    return repository.isEmpty() ? "" : "@" + repository + "/";
  }

  /** Returns a namespace's layout. Without the item, the whole namespace is one repository. */
  public static RepositoryLayout of(State state, String namespace) {
    Node configs = state.tree().find(NamespaceNodes.configs(namespace));
    Node item = configs == null ? null : Configs.asItem(configs.child(ITEM));
    return item == null || Content.of(item).isEncrypted() ? SINGLE : parse(item.data().utf8());
  }

  public static RepositoryLayout parse(String text) {
    List<Entry> entries =
        text.lines()
            .filter(line -> !line.isBlank())
            .map(line -> List.of(line.strip().split(" +", -1)))
            .map(words ->
                new Entry(
                    words.get(0).equals("/") ? "" : words.get(0), words.subList(1, words.size())))
            .limit(REPOSITORIES_MAX + 1)
            .toList();
    EffectiveException.checkLimit("repositories", entries.size(), REPOSITORIES_MAX);
    return entries.isEmpty() ? SINGLE : new RepositoryLayout(entries);
  }

  public String text() {
    return entries.stream()
        .map(at -> (at.prefix.isEmpty() ? "/" : at.prefix) + " " + String.join(" ", at.patterns))
        .map(line -> line.strip() + "\n")
        .collect(Collectors.joining());
  }

  /**
   * Returns the prefixes of the repositories that a client reads, lowest precedence first.
   *
   * @throws EffectiveException if one of them lacks the namespace's branch or tag
   */
  public List<String> prefixes(ClientSpec client) {
    if (equals(SINGLE)) {
      return List.of("");
    }
    String apps = String.join(",", client.apps());
    List<String> profiles = client.profiles().isEmpty() ? List.of("default") : client.profiles();
    Deque<String> prefixes = new ArrayDeque<>();
    boolean isReplaceable = false;
    for (Entry entry : entries) {
      if (entry.patterns.isEmpty()) {
        prefixes.addFirst(entry.prefix);
        isReplaceable = true;
      } else if (isReplaceable && !entry.prefix.equals(MISSING) && entry.matches(apps, profiles)) {
        prefixes.removeFirst();
        prefixes.addFirst(entry.prefix);
        isReplaceable = false;
      }
    }
    if (prefixes.contains(MISSING)) {
      throw new EffectiveException(
          ErrorCode.NOT_FOUND, "A repository of the application has no such branch or tag.");
    }
    return List.copyOf(prefixes);
  }

  /** Returns the prefix of the repository that holds an item or a folder's prefix. */
  public String prefixOf(String name) {
    String top = name.substring(0, name.indexOf('/') + 1);
    return entries.stream().anyMatch(entry -> entry.prefix.equals(top)) ? top : "";
  }

  /** Returns an item's path within its repository. */
  public String pathOf(String item) {
    return item.substring(prefixOf(item).length());
  }
}
