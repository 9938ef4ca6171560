package dev.muster.config.application;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.ConfigServerRules;
import dev.muster.config.secret.TextCipher;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A way in which an application has been seen to read its configuration. Each distinct one is a
 * node at {@code /muster/reads/{namespace}/{application}/{hash}}, however many processes share it.
 * The data has one line per field: a list of URL-encoded names, separated by spaces.
 */
public sealed interface ObservedRead {
  Path ALL = NamespaceNodes.READS;

  /** Further reads of an application are not recorded. */
  int PER_APPLICATION_MAX = 512;

  /** The application reads an item as it is, as Nacos, Apollo and Consul clients do. */
  record Item(String name) implements ObservedRead {
    @Override
    public Bytes encode() {
      // Every read of an item encodes this, so it does without the streams of the general case.
      return Bytes.utf8("item\n" + URLEncoder.encode(name, UTF_8) + "\n");
    }
  }

  /**
   * The application reads an effective configuration. Labels are dropped, because they can differ
   * for each process and the items name the ones that matter.
   */
  record Effective(ClientSpec client) implements ObservedRead {
    @Override
    public Bytes encode() {
      ConfigServerRules rules = client.configServer();
      List<List<String>> fields =
          List.of(
              List.of(rules == null ? "muster" : "spring"),
              List.of(client.app()),
              client.profiles(),
              client.items(),
              client.extensions(),
              client.sharedApps(),
              rules == null ? List.of() : rules.searchPaths(),
              client.envFiles());
      // Without env files, their line is left out. Stored records depend on this text.
      return lines(client.envFiles().isEmpty() ? fields.subList(0, 7) : fields);
    }
  }

  Bytes encode();

  static Path path(String namespace) {
    return ALL.child(namespace);
  }

  /** Returns the nodes of an application's reads. */
  static Collection<Node> nodesOf(State state, String namespace, String application) {
    Node all = state.tree().find(path(namespace));
    Node own = all == null ? null : all.child(Segments.encode(application));
    return own == null ? List.of() : own.children().values();
  }

  /** Returns the path at which an encoded read is recorded for an application. */
  static Path path(String namespace, String application, Bytes encoded) {
    String hash = Sha256.hex(encoded.array()).substring(0, 32);
    return path(namespace).child(Segments.encode(application)).child(hash);
  }

  static ObservedRead decode(String namespace, Node node) {
    return decode(namespace, node.data().utf8());
  }

  static ObservedRead decode(String namespace, String text) {
    List<List<String>> fields = text.lines().map(ObservedRead::names).toList();
    String kind = fields.get(0).get(0);
    String name = fields.get(1).get(0);
    return kind.equals("item")
        ? new Item(name)
        : new Effective(
            new ClientSpec(
                namespace,
                name,
                fields.get(2),
                Collections.emptySortedMap(),
                fields.get(3),
                fields.get(4),
                fields.get(5),
                kind.equals("spring")
                    ? new ConfigServerRules(fields.get(6), TextCipher.NONE)
                    : null,
                fields.size() > 7 ? fields.get(7) : List.of()));
  }

  private static Bytes lines(List<List<String>> fields) {
    return Bytes.utf8(
        fields.stream()
            .map(names -> names.stream().map(name -> URLEncoder.encode(name, UTF_8)).toList())
            .map(names -> String.join(" ", names) + "\n")
            .collect(Collectors.joining()));
  }

  private static List<String> names(String line) {
    return Stream.of(line.split(" ", -1))
        .filter(name -> !name.isEmpty())
        .map(name -> URLDecoder.decode(name, UTF_8))
        .toList();
  }
}
