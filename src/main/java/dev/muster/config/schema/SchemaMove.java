package dev.muster.config.schema;

import dev.muster.config.item.ConfigPages;
import dev.muster.config.schema.Schemas.Schema;
import dev.muster.config.schema.Schemas.Scope;
import dev.muster.store.core.Change;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The move of a schema after its renamed item or folder.
 *
 * @param obstacle why the schema cannot have the new target; null if it can
 */
public record SchemaMove(String from, String to, @Nullable String obstacle) {

  /**
   * Returns the moves that keep renamed items under their schemas. A folder's schema moves only
   * with all of its items, and no schema moves if an equal one covers the new name. The state may
   * be from before or after the rename.
   *
   * @param newNames the new name of each item, by its old one
   * @param isRenamedFolder tests a folder's schema and an item's old name. If the folder's last
   *     item has only been moved out of it, the schema stays
   */
  public static List<SchemaMove> of(
      State state,
      String namespace,
      Map<String, String> newNames,
      BiPredicate<Schema, String> isRenamedFolder) {
    List<SchemaMove> moves = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    Set<String> taken = new HashSet<>();
    newNames.forEach((item, newName) -> {
      for (Schema schema : Schemas.covering(state, namespace, item)) {
        String from = schema.target();
        String rest = item.substring(from.length());
        if (!newName.endsWith(rest) || isCovered(state, namespace, newName, schema)) {
          continue;
        }
        String to = newName.substring(0, newName.length() - rest.length());
        boolean follows =
            seen.add(from)
                && (schema.scope() == Scope.ITEM
                    || (isRenamedFolder.test(schema, item)
                        && itemsBelow(state, namespace, from).allMatch(newNames::containsKey)));
        if (follows && taken.add(to)) {
          moves.add(new SchemaMove(from, to, obstacle(state, namespace, schema, to, newNames)));
        }
      }
    });
    return moves;
  }

  private static boolean isCovered(State state, String namespace, String item, Schema schema) {
    return Schemas.covering(state, namespace, item).stream()
        .anyMatch(other -> other.node().data().equals(schema.node().data()));
  }

  private static @Nullable String obstacle(
      State state, String namespace, Schema schema, String to, Map<String, String> newNames) {
    if (Schemas.find(state, namespace, to) != null) {
      return "'%s' has another schema. Delete one of them first".formatted(to);
    }
    return schema.scope() == Scope.ITEM
            || itemsBelow(state, namespace, to).allMatch(Set.copyOf(newNames.values())::contains)
        ? null
        : "it would also cover the items that '%s' has now. Set it for that folder first, or delete it"
            .formatted(to);
  }

  private static Stream<String> itemsBelow(State state, String namespace, String folder) {
    return ConfigPages.page(state, namespace, folder + '/', "", Integer.MAX_VALUE).items().stream()
        .map(ConfigPages.Item::name);
  }

  /** Returns the changes of the moves without an obstacle. They need {@link Schemas#unchanged}. */
  public static List<Change> changes(String namespace, List<SchemaMove> moves) {
    return moves.stream()
        .filter(move -> move.obstacle == null)
        .<Change>map(move ->
            new Change.Move(
                Schemas.path(namespace, move.to), Schemas.path(namespace, move.from), false))
        .toList();
  }
}
