package dev.muster.config.item;

import dev.muster.config.label.LabelView;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * Paginates a namespace's items by name prefix, in depth-first tree order. A page starts after a
 * name, even if that item was deleted, so concurrent writes never cause an item that exists
 * throughout to be skipped or repeated.
 */
public final class ConfigPages {
  private ConfigPages() {}

  public record Item(String name, Node node) {}

  /** If {@code more} is true, the next page starts after {@code last}. */
  public record Page(List<Item> items, String last, boolean more) {}

  /**
   * The filters and limits of a page.
   *
   * @param afterName must start with the prefix; {@code ""} for the first page
   * @param limit the maximum number of items
   * @param bytesMax the maximum total content size; the first item always fits
   * @param visible selects items by name. The others do not count as scanned, and never end a page
   * @param filter an additional filter on the items that match the prefix
   * @param scanLimit can make a page short or even empty
   */
  public record Selection(
      String namespace,
      String prefix,
      String afterName,
      int limit,
      long bytesMax,
      Predicate<String> visible,
      Predicate<Item> filter,
      ScanLimit scanLimit) {}

  /** The items and content bytes that one page may scan. The first item is always scanned. */
  public record ScanLimit(int items, long bytes) {
    public static final ScanLimit UNBOUNDED = new ScanLimit(Integer.MAX_VALUE, Long.MAX_VALUE);
  }

  /** Returns the folder that holds all names with the prefix, for watches and entity tags. */
  public static Path folder(String namespace, String prefix) {
    int slash = prefix.lastIndexOf('/');
    Path configs = NamespaceNodes.configs(namespace);
    return slash < 0 ? configs : configs.resolve(prefix.substring(0, slash));
  }

  /** Returns a page without a size or scan limit; see {@link Selection} for the parameters. */
  public static Page page(
      State state, String namespace, String prefix, String afterName, int limit) {
    return page(
        state,
        new Selection(
            namespace,
            prefix,
            afterName,
            limit,
            Long.MAX_VALUE,
            name -> true,
            item -> true,
            ScanLimit.UNBOUNDED));
  }

  public static Page page(State state, Selection selection) {
    String prefix = selection.prefix;
    String afterName = selection.afterName;
    State view = LabelView.of(state, selection.namespace);
    Node folder = view.tree().find(folder(selection.namespace, prefix));
    if (folder == null) {
      return new Page(List.of(), afterName, false);
    }
    int start = prefix.lastIndexOf('/') + 1;
    Walk walk = new Walk(selection);
    List<String> after =
        afterName.isEmpty() ? List.of() : Arrays.asList(afterName.substring(start).split("/", -1));
    walk.walkFolder(folder, prefix.substring(0, start), prefix.substring(start), after);
    return new Page(walk.items, walk.last, walk.more);
  }

  private static final class Walk {
    private final Selection selection;
    private final List<Item> items = new ArrayList<>();
    private String last;
    private boolean more;
    private long bytes;
    private int scanned;
    private long bytesScanned;

    Walk(Selection selection) {
      this.selection = selection;
      this.last = selection.afterName;
    }

    /** Adds the item if it matches, or ends the page before it if a limit is reached. */
    private void visit(Item item) {
      int size = item.node.data().length();
      boolean scanLimitReached =
          scanned > 0
              && (scanned == selection.scanLimit.items
                  || bytesScanned + size > selection.scanLimit.bytes);
      if (scanLimitReached) {
        more = true;
        return;
      }
      scanned++;
      bytesScanned += size;
      if (selection.filter.test(item)) {
        boolean full =
            items.size() == selection.limit
                || (!items.isEmpty() && bytes + size > selection.bytesMax);
        if (full) {
          more = true;
          return;
        }
        items.add(item);
        bytes += size;
      }
      last = item.name;
    }

    /**
     * Walks a folder recursively.
     *
     * @param start the prefix of the children's names
     * @param after the remaining segments of the name to start after; empty for all
     */
    void walkFolder(Node folder, String name, String start, List<String> after) {
      @Nullable String cursor = after.isEmpty() ? null : after.get(0);
      String from = cursor == null || cursor.compareTo(start) < 0 ? start : cursor;
      PSortedMap<String, Node> children =
          from.isEmpty() ? folder.children() : folder.children().tailMap(from, true);
      for (Map.Entry<String, Node> child : children.entrySet()) {
        if (more || !child.getKey().startsWith(start)) {
          return;
        }
        boolean onCursor = child.getKey().equals(cursor);
        String childName = name + child.getKey();
        if (!onCursor && Configs.isItem(child.getValue()) && selection.visible.test(childName)) {
          visit(new Item(childName, child.getValue()));
          if (more) {
            return;
          }
        }
        walkFolder(
            child.getValue(),
            childName + "/",
            "",
            onCursor ? after.subList(1, after.size()) : List.of());
      }
    }
  }
}
