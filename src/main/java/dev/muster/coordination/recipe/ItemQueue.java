package dev.muster.coordination.recipe;

import dev.muster.coordination.Place;
import dev.muster.coordination.Primitives;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.session.SessionId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A queue as one state has it: its items, in their order, and who holds which. An item is a
 * persistent node, that a session holds it an ephemeral one.
 */
public final class ItemQueue {
  private static final String ITEM = "item-";
  private static final String CONSUMER = "consumer-";
  private static final String CONTENT_TYPE = "content-type";
  private static final String HELD = "item";
  private static final HexFormat HEX = HexFormat.of();

  private final SortedMap<String, Node> items;
  private final SortedMap<String, Node> claims;

  private ItemQueue(@Nullable Node node) {
    this.items = Primitives.children(node, ITEM);
    this.claims = Primitives.children(node, CONSUMER);
  }

  /**
   * An item.
   *
   * @param key its place in the queue: keys are ordered as items are
   * @param id the revision that created it
   */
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
   * That a session holds an item.
   *
   * @param key the item's
   * @param token the revision that gave it
   */
  public record Claim(long session, String key, long token, long sinceMillis) {
    static Claim of(Node node) {
      return new Claim(
          Primitives.owner(node),
          node.attributes().getOrDefault(HELD, ""),
          node.stat().createdRevision(),
          node.stat().createdMillis());
    }
  }

  /**
   * A queue in a state; one that nobody uses is empty.
   *
   * @throws dev.muster.error.MusterException if the namespace does not exist
   */
  public static ItemQueue of(State state, Place place) {
    return of(place.find(state));
  }

  /**
   * As {@link #of(State, Place)}.
   *
   * @param node the place's; absent if nobody uses it
   */
  public static ItemQueue of(@Nullable Node node) {
    return new ItemQueue(node);
  }

  public int length() {
    return items.size();
  }

  /** How many of the items somebody has: nobody has two. */
  public int held() {
    return claims.size();
  }

  /**
   * Items after a key, in their order.
   *
   * @param after {@code ""} for all
   */
  public Collection<Map.Entry<String, Node>> itemsAfter(String after) {
    return items.tailMap(ITEM + after + '\0').entrySet();
  }

  /** Reads one of {@link #itemsAfter}. */
  public static Item item(Map.Entry<String, Node> entry) {
    return Item.of(entry.getKey(), entry.getValue());
  }

  /** Who holds what, by the keys of the items. */
  public Map<String, Claim> claims() {
    Map<String, Claim> byKey = new HashMap<>();
    for (Node claim : claims.values()) {
      Claim read = Claim.of(claim);
      byKey.put(read.key(), read);
    }
    return byKey;
  }

  /** What a session holds; absent if it holds nothing. */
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

  /** The oldest item that nobody holds; absent if there is none. */
  @Nullable Item firstFree() {
    if (length() == held()) {
      return null;
    }
    Set<String> held = new HashSet<>();
    claims.values().forEach(claim -> held.add(ITEM + Claim.of(claim).key()));
    for (Map.Entry<String, Node> item : items.entrySet()) {
      if (!held.contains(item.getKey())) {
        return Item.of(item.getKey(), item.getValue());
      }
    }
    return null;
  }

  // ---- where things are

  /**
   * The key of an item that is added to what a state has. Whatever was added before, was added by
   * an older state, and can be seen in this one: so keys grow.
   */
  static String key(State state) {
    return HEX.toHexDigits(state.revision());
  }

  static Path item(Place place, String key) {
    return place.path().child(ITEM + key);
  }

  static Path claim(Place place, long session) {
    return place.path().child(CONSUMER + SessionId.format(session));
  }

  static PSortedMap<String, String> itemAttributes(String contentType) {
    return TreePMap.singleton(CONTENT_TYPE, contentType);
  }

  static PSortedMap<String, String> claimAttributes(String key) {
    return TreePMap.singleton(HELD, key);
  }
}
