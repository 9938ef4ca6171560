package dev.muster.config.schema;

import dev.muster.config.ListPage;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * JSON Schemas that items must satisfy to be published. Each targets an item or a prefix of whole
 * segments: the prefix {@code checkout} covers {@code checkout/app.yaml}, but not {@code checkout}
 * or {@code checkouts/x}. A schema is stored at {@code /muster/schemas/{namespace}/{target}}, with
 * the target encoded as one segment. An item must satisfy all schemas that cover it.
 */
public final class Schemas {
  private static final Path ALL = Path.of("/muster/schemas");
  private static final String SCOPE = "scope";
  private static final String FORMATS = "formats";

  public enum Scope {
    ITEM,
    PREFIX;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A schema in a namespace; its text is the node's data. */
  public record Schema(String target, Scope scope, Node node) {
    /** Returns whether {@code format} is enforced, which it is not in a schema of 0.9.0. */
    public boolean enforcesFormats() {
      return node.attributes().containsKey(FORMATS);
    }
  }

  private Schemas() {}

  /** Returns the attributes of a schema's node. */
  public static PSortedMap<String, String> attributes(Scope scope, boolean enforcesFormats) {
    PSortedMap<String, String> scoped = TreePMap.singleton(SCOPE, scope.text());
    return enforcesFormats ? scoped.plus(FORMATS, "enforced") : scoped;
  }

  public static Path path(String namespace) {
    return ALL.child(namespace);
  }

  public static Path path(String namespace, String target) {
    return path(namespace).child(Segments.encode(target));
  }

  public static @Nullable Schema find(State state, String namespace, String target) {
    Node node = state.tree().find(path(namespace, target));
    return node == null ? null : schema(target, node);
  }

  private static Schema schema(String target, Node node) {
    boolean prefix = Scope.PREFIX.text().equals(node.attributes().get(SCOPE));
    return new Schema(target, prefix ? Scope.PREFIX : Scope.ITEM, node);
  }

  /**
   * Returns up to {@code limit} schemas of visible targets after a target, by encoded name; {@code
   * ""} starts the list.
   */
  public static ListPage<Schema> page(
      State state, String namespace, String afterTarget, int limit, Predicate<String> visible) {
    return ListPage.of(
        ListPage.childrenAfter(state.tree().find(path(namespace)), Segments.encode(afterTarget))
            .map(entry -> schema(Segments.decode(entry.getKey()), entry.getValue()))
            .filter(schema -> visible.test(schema.target())),
        limit);
  }

  /** Returns the schemas of an item's prefixes, shortest first, followed by its own. */
  public static List<Schema> covering(State state, String namespace, String item) {
    Node all = state.tree().find(path(namespace));
    if (all == null || all.children().isEmpty()) {
      return List.of();
    }
    List<Schema> covering = new ArrayList<>(2);
    for (int slash = item.indexOf('/'); slash >= 0; slash = item.indexOf('/', slash + 1)) {
      add(all, item.substring(0, slash), Scope.PREFIX, covering);
    }
    add(all, item, Scope.ITEM, covering);
    return Collections.unmodifiableList(covering);
  }

  private static void add(Node all, String target, Scope scope, List<Schema> covering) {
    Node node = all.child(Segments.encode(target));
    if (node != null) {
      Schema schema = schema(target, node);
      if (schema.scope == scope) {
        covering.add(schema);
      }
    }
  }

  /** Returns a guard that the namespace's schemas are unchanged since this state. */
  public static Guard unchanged(State state, String namespace) {
    Path path = path(namespace);
    Node all = state.tree().find(path);
    return all == null
        ? new Guard.Absent(path) // For a missing node, Unchanged would check an ancestor.
        : new Guard.Unchanged(path, all.stat().subtreeRevision());
  }

  public static Rejected notFound(String target) {
    return new Rejected(ErrorCode.UNKNOWN_SCHEMA, "No schema is set for '" + target + "'.");
  }
}
