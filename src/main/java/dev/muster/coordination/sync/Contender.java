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
 * A session that holds permits or waits for them.
 *
 * @param together the permits by lock name if several locks are claimed atomically, otherwise empty
 * @param request see {@link Claim#request}
 * @param revision the revision that created the node, which is a holder's fencing token
 * @param sinceMillis the time of that revision, for display only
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

  /** Decodes a holder or waiter node, given its name. */
  public static Contender of(String nodeName, Node node) {
    return new Contender(
        session(nodeName),
        permits(node),
        node.attributes().getOrDefault(NOTE, ""),
        node.data(),
        together(node.attributes().getOrDefault(TOGETHER, "")),
        HexFormat.fromHexDigitsToLong(node.attributes().getOrDefault(REQUEST, "0")),
        node.stat().createdRevision(),
        node.stat().createdMillis());
  }

  /** Parses the session id from the name of a synchronizer's child node. */
  static long session(String nodeName) {
    OptionalLong session = SessionId.parse(nodeName.substring(nodeName.indexOf('-') + 1));
    if (session.isEmpty()) {
      throw new IllegalStateException(
          "Node name '" + nodeName + "' does not end with a session id.");
    }
    return session.getAsLong();
  }

  static int permits(Node node) {
    return Integer.parseInt(node.attributes().getOrDefault(PERMITS, "1"));
  }

  boolean isMultiLock() {
    return !together.isEmpty();
  }

  /** Returns whether the end of this request cancels the claim. */
  boolean belongsTo(long requestId) {
    return request == requestId && request != Claim.NO_REQUEST;
  }

  /** Returns whether the end of a different request would cancel the claim. */
  boolean belongsToOtherThan(long requestId) {
    return request != requestId && request != Claim.NO_REQUEST;
  }

  Contender withRequest(long newRequest) {
    return new Contender(session, permits, note, data, together, newRequest, revision, sinceMillis);
  }

  /** Returns the node attributes, which store everything except the data. */
  PSortedMap<String, String> attributes() {
    PSortedMap<String, String> attributes = TreePMap.singleton(PERMITS, Integer.toString(permits));
    if (!note.isEmpty()) {
      attributes = attributes.plus(NOTE, note);
    }
    if (request != Claim.NO_REQUEST) {
      // The fixed width lets a retry replace the id even if the data budget is exhausted.
      attributes = attributes.plus(REQUEST, HexFormat.of().toHexDigits(request));
    }
    return together.isEmpty() ? attributes : attributes.plus(TOGETHER, format(together));
  }

  /** Encodes the locks as {@code a=1,b=2}. Names contain neither commas nor equals signs. */
  private static String format(SortedMap<String, Integer> together) {
    return together.entrySet().stream()
        .map(lock -> lock.getKey() + "=" + lock.getValue())
        .collect(Collectors.joining(","));
  }

  private static SortedMap<String, Integer> together(String text) {
    SortedMap<String, Integer> together = new TreeMap<>();
    if (!text.isEmpty()) {
      for (String pair : text.split(",", -1)) {
        int separator = pair.indexOf('=');
        together.put(pair.substring(0, separator), Integer.valueOf(pair.substring(separator + 1)));
      }
    }
    return together;
  }
}
