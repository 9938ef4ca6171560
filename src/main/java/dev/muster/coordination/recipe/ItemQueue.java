package dev.muster.coordination.recipe;

import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.Primitives;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.session.SessionId;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A snapshot of a queue. Each item is a persistent node, and each consumer's claim on an item is an
 * ephemeral node.
 */
public final class ItemQueue {
  private static final String ITEM = "item-";
  private static final String CONSUMER = "consumer-";
  private static final String CONTENT_TYPE = "content-type";
  private static final String CLAIMED_ITEM = "item";
  private static final HexFormat HEX = HexFormat.of();

  private final SortedMap<String, Node> items;
  private final SortedMap<String, Node> claims;

  /** Reads a queue from its node, which is null if the queue is unused. */
  public ItemQueue(@Nullable Node node) {
    this.items = Primitives.children(node, ITEM);
    this.claims = Primitives.children(node, CONSUMER);
  }

  /** An item. Keys sort in queue order, and the id is the revision that created the item. */
  public record Item(String key, long id, String contentType, Bytes content, long addedMillis) {
    static Item of(String name, Node node) {
      return new Item(
          name.substring(ITEM.length()),
          node.stat().createdRevision(),
          node.attributes().getOrDefault(CONTENT_TYPE, ""),
          node.data(),
          node.stat().createdMillis());
    }
  }

  /**
   * A session's claim on the item with this key. The token is the revision that created the claim.
   */
  public record Claim(long session, String key, long token, long sinceMillis) {
    static Claim of(Node node) {
      return new Claim(
          Primitives.owner(node),
          node.attributes().getOrDefault(CLAIMED_ITEM, ""),
          node.stat().createdRevision(),
          node.stat().createdMillis());
    }
  }

  /** Reads a queue, or fails if the namespace does not exist. */
  public static ItemQueue of(State state, PrimitiveKey queue) {
    return new ItemQueue(queue.find(state));
  }

  public int length() {
    return items.size();
  }

  /** Returns the number of claimed items. A session holds at most one. */
  public int held() {
    return claims.size();
  }

  /** Returns the items after a key in queue order. An empty key starts at the first item. */
  public List<Item> itemsAfter(String after, int limit) {
    return items.tailMap(ITEM + after + '\0').entrySet().stream()
        .limit(limit)
        .map(item -> Item.of(item.getKey(), item.getValue()))
        .toList();
  }

  /** Returns the claims by item key. */
  public Map<String, Claim> claims() {
    Map<String, Claim> byKey = new HashMap<>();
    for (Node claim : claims.values()) {
      Claim decoded = Claim.of(claim);
      byKey.put(decoded.key(), decoded);
    }
    return byKey;
  }

  @Nullable Claim claim(long session) {
    Node claim = claims.get(CONSUMER + SessionId.format(session));
    return claim == null ? null : Claim.of(claim);
  }

  Item item(String key) {
    Node node = items.get(ITEM + key);
    if (node == null) {
      throw new IllegalStateException("Claimed queue item " + key + " does not exist.");
    }
    return Item.of(ITEM + key, node);
  }

  /** Returns the oldest unclaimed item, or null. */
  @Nullable Item firstFree() {
    if (length() == held()) {
      return null;
    }
    Set<String> held = claims().keySet();
    return items.keySet().stream()
        .map(name -> name.substring(ITEM.length()))
        .filter(key -> !held.contains(key))
        .findFirst()
        .map(this::item)
        .orElse(null);
  }

  /**
   * Returns the key for a new item. Keys increase, because each earlier item took its key from an
   * older state.
   */
  static String nextKey(State state) {
    return HEX.toHexDigits(state.revision());
  }

  static Path item(PrimitiveKey queue, String key) {
    return queue.path().child(ITEM + key);
  }

  static Path claim(PrimitiveKey queue, long session) {
    return queue.path().child(CONSUMER + SessionId.format(session));
  }

  static PSortedMap<String, String> itemAttributes(String contentType) {
    return TreePMap.singleton(CONTENT_TYPE, contentType);
  }

  static PSortedMap<String, String> claimAttributes(String key) {
    return TreePMap.singleton(CLAIMED_ITEM, key);
  }
}
