package dev.muster.coordination.sync;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.session.SessionId;
import java.util.Collections;
import java.util.HexFormat;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A session that holds permits, or waits for them.
 *
 * @param together the locks that it wants all or none of, with the permits of each; empty for one
 *     that wants just this
 * @param request on whose behalf it does; see {@link Claim#request}
 * @param revision since which it does: of a holder, its fencing token
 * @param sinceMillis since when it does, for people
 */
public record Contender(
    long session,
    int permits,
    String note,
    Bytes data,
    SortedMap<String, Integer> together,
    long request,
    long revision,
    long sinceMillis) {
  static final String PERMITS = "permits";
  private static final String NOTE = "note";
  private static final String TOGETHER = "together";
  private static final String REQUEST = "request";

  public Contender {
    together = Collections.unmodifiableSortedMap(new TreeMap<>(together));
  }

  /** As a child of a synchronizer's node says. */
  public static Contender of(String child, Node node) {
    return new Contender(
        session(child),
        permits(node),
        node.attributes().getOrDefault(NOTE, ""),
        node.data(),
        together(node.attributes().getOrDefault(TOGETHER, "")),
        HexFormat.fromHexDigitsToLong(node.attributes().getOrDefault(REQUEST, "0")),
        node.stat().createdRevision(),
        node.stat().createdMillis());
  }

  /** The session that a child of a synchronizer's node is about. */
  static long session(String child) {
    OptionalLong session = SessionId.parse(child.substring(child.indexOf('-') + 1));
    if (session.isEmpty()) {
      throw new IllegalStateException("Node name '" + child + "' does not end with a session id.");
    }
    return session.getAsLong();
  }

  static int permits(Node node) {
    return Integer.parseInt(node.attributes().getOrDefault(PERMITS, "1"));
  }

  boolean isTogether() {
    return !together.isEmpty();
  }

  /** Whether it is not wanted any more when this request ends untold. */
  boolean isOf(long ended) {
    return request == ended && request != Claim.NO_REQUEST;
  }

  /** Whether the end of another request may end it. */
  boolean isOfAnother(long asking) {
    return request != asking && request != Claim.NO_REQUEST;
  }

  /** The same, on behalf of another request. */
  Contender by(long newRequest) {
    return new Contender(session, permits, note, data, together, newRequest, revision, sinceMillis);
  }

  /** As its node holds it, but for the data. */
  PSortedMap<String, String> attributes() {
    PSortedMap<String, String> attributes = TreePMap.singleton(PERMITS, Integer.toString(permits));
    if (!note.isEmpty()) {
      attributes = attributes.plus(NOTE, note);
    }
    if (request != Claim.NO_REQUEST) { // all as long: the next one needs no room in the data budget
      attributes = attributes.plus(REQUEST, HexFormat.of().toHexDigits(request));
    }
    return together.isEmpty() ? attributes : attributes.plus(TOGETHER, format(together));
  }

  /** {@code a=1,b=2}: neither a comma nor an equals sign is in a name. */
  private static String format(SortedMap<String, Integer> together) {
    return together.entrySet().stream()
        .map(lock -> lock.getKey() + "=" + lock.getValue())
        .collect(Collectors.joining(","));
  }

  private static SortedMap<String, Integer> together(String text) {
    SortedMap<String, Integer> together = new TreeMap<>();
    if (!text.isEmpty()) {
      for (String each : text.split(",", -1)) {
        int at = each.indexOf('=');
        together.put(each.substring(0, at), Integer.valueOf(each.substring(at + 1)));
      }
    }
    return together;
  }
}
