package dev.muster.setup;

import static java.util.stream.Collectors.joining;

import dev.muster.store.raft.membership.Configuration;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * The nodes and names that all runs in a directory have asked for. A later run needs them to write
 * the member list of an added node, and to finish the work of a run that has failed.
 *
 * @param founders the nodes that form the cluster together, and so need the same member list
 * @param added the nodes that join the running cluster
 * @param httpsNames the names that every HTTPS certificate has besides its node's host
 */
record Inventory(List<Node> founders, List<Node> added, List<Host> httpsNames) {
  static final Inventory EMPTY = new Inventory(List.of(), List.of(), List.of());

  static Inventory parse(String text) throws IOException {
    Properties lists = new Properties();
    lists.load(new StringReader(text));
    return new Inventory(
        entries(lists, "founders").map(Node::parse).toList(),
        entries(lists, "added").map(Node::parse).toList(),
        entries(lists, "https-names").map(Host::new).toList());
  }

  private static Stream<String> entries(Properties lists, String key) {
    return Stream.of(lists.getProperty(key, "").split("[,\\s]+", -1))
        .filter(entry -> !entry.isEmpty());
  }

  String text() {
    return """
    # 'muster setup' keeps this list. Its option --remove takes a node off it.
    founders=%s
    added=%s
    https-names=%s
    """
        .formatted(
            memberList(founders),
            memberList(added),
            httpsNames.stream().map(Host::text).collect(joining(",")));
  }

  static String memberList(List<Node> nodes) {
    return nodes.stream().map(Node::toString).collect(joining(","));
  }

  List<Node> nodes() {
    return union(founders, added);
  }

  Node find(String name) {
    return nodes().stream()
        .filter(node -> node.name().equals(name))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException(name + " is not one of the nodes " + nodes() + "."));
  }

  Inventory without(Node node) {
    return new Inventory(
        founders.stream().filter(each -> !each.equals(node)).toList(),
        added.stream().filter(each -> !each.equals(node)).toList(),
        httpsNames);
  }

  /**
   * Adds the nodes and names that are new. The first nodes of an inventory are its founders.
   *
   * @throws IllegalArgumentException if two nodes share a name or a host, or there are too many
   */
  Inventory with(List<Node> nodes, List<Host> names) {
    boolean isFirst = nodes().isEmpty();
    List<Node> fresh = nodes.stream().filter(node -> !nodes().contains(node)).toList();
    var next =
        new Inventory(
            isFirst ? union(founders, fresh) : founders,
            isFirst ? added : union(added, fresh),
            union(httpsNames, names));
    if (next.founders.size() > Configuration.VOTERS_MAX
        || next.nodes().size() > Configuration.MEMBERS_MAX) {
      throw new IllegalArgumentException(
          "A cluster starts with at most %d nodes, and can grow to %d."
              .formatted(Configuration.VOTERS_MAX, Configuration.MEMBERS_MAX));
    }
    List<Node> all = next.nodes();
    for (int i = 0; i < all.size(); i++) {
      for (Node earlier : all.subList(0, i)) {
        requireDistinct(earlier, all.get(i));
      }
    }
    return next;
  }

  private void requireDistinct(Node earlier, Node node) {
    // Names that differ only in case would share a directory on macOS and Windows.
    boolean sharesName = earlier.name().equalsIgnoreCase(node.name());
    if (sharesName || earlier.host().equals(node.host())) {
      String remedy =
          nodes().contains(earlier)
              ? (" If the cluster has never run, start again in a new directory. If it runs and %s"
                      + " is not a member, run this command with only --remove %s first.")
                  .formatted(earlier, earlier.name())
              : "";
      throw new IllegalArgumentException(
          "%s and %s have the same %s.%s"
              .formatted(earlier, node, sharesName ? "name" : "host", remedy));
    }
  }

  private static <T> List<T> union(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }
}
