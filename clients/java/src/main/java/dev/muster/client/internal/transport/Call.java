package dev.muster.client.internal.transport;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An API request, independent of the server that receives it.
 *
 * @param path below {@code /api/v1/}, percent-encoded, with the query
 * @param waitSeconds how long the server may hold the request, or 0
 * @param repeatable whether a retry is safe when the outcome of an earlier attempt is unknown
 */
@SuppressWarnings("ArrayRecordComponent") // The array is never compared or modified.
public record Call(
    Category category,
    String method,
    String path,
    Map<String, String> headers,
    byte @Nullable [] body,
    int waitSeconds,
    boolean repeatable) {

  /** The header that names a cluster, in a request and in a response. */
  static final String CLUSTER = "Muster-Cluster";

  /** The header that names the client. An empty value makes a read anonymous. */
  public static final String CLIENT = "Muster-Client";

  /** What a request needs from a server. Retry-After applies to each category separately. */
  public enum Category {
    /** Served by any server from its local state. */
    READ,
    /** Uses one of the server's long-poll slots. */
    POLL,
    /** Needs the Raft leader. */
    LEADER,
    /** Starts or ends a lease. It needs the leader, and is too urgent to obey Retry-After. */
    LEASE_CHANGE,
    /** A heartbeat. It is like {@link #LEASE_CHANGE}, but does no harm if it arrives late. */
    LEASE,
    /** Needs the leader and a long-poll slot. */
    CLAIM;

    public boolean isUrgent() {
      return this == LEASE_CHANGE || this == LEASE;
    }
  }

  public static Call get(String path) {
    return new Call(Category.READ, "GET", path, Map.of(), null, 0, true);
  }

  /** Creates a linearizable read. */
  public static Call linearizableGet(String path) {
    return get(path).linearizable();
  }

  /** Creates a long poll that returns when the ETag changes. */
  public static Call poll(String path, long etag, int waitSeconds) {
    return new Call(
        waitSeconds > 0 ? Category.POLL : Category.READ,
        "GET",
        path,
        Map.of("If-None-Match", "\"" + etag + "\"", "Prefer", "wait=" + waitSeconds),
        null,
        waitSeconds,
        true);
  }

  /** Creates a long poll that returns when any of the listed items changes. */
  public static Call batchPoll(byte[] json, int waitSeconds) {
    return new Call(
        waitSeconds > 0 ? Category.POLL : Category.READ,
        "POST",
        "poll",
        Map.of("Content-Type", "application/json", "Prefer", "wait=" + waitSeconds),
        json,
        waitSeconds,
        true);
  }

  public static Call write(String method, String path, byte @Nullable [] body, boolean repeatable) {
    return new Call(Category.LEADER, method, path, Map.of(), body, 0, repeatable);
  }

  public static Call renewal(String path, byte @Nullable [] body) {
    return new Call(Category.LEASE, "PUT", path, Map.of(), body, 0, true);
  }

  /** Creates a request that starts or ends a lease. */
  public static Call lease(String method, String path, byte @Nullable [] body) {
    return new Call(Category.LEASE_CHANGE, method, path, Map.of(), body, 0, true);
  }

  /**
   * Creates an idempotent request to acquire a lock or another claim for a session.
   *
   * @param waitSeconds how long to wait in the queue at least, or 0 to respond immediately
   */
  public static Call claim(String path, byte[] json, int waitSeconds) {
    return write("PUT", path, json, true)
        .withHeader("Content-Type", "application/json")
        .waiting(waitSeconds);
  }

  /** Returns a copy of a read that sees every acknowledged write. */
  public Call linearizable() {
    String query = (path.contains("?") ? "&" : "?") + "consistency=linearizable";
    return new Call(
        isReadByPost() ? category : Category.LEADER, method, path + query, headers, body, 0, true);
  }

  /** Returns a copy that gets 304 while the resource has this ETag. */
  public Call unlessAt(long etag) {
    return withHeader("If-None-Match", "\"" + etag + "\"");
  }

  /** Returns a copy that lets the server wait this long for the request's condition. */
  public Call waiting(int seconds) {
    return seconds == 0
        ? this
        : new Call(
                category == Category.READ ? Category.POLL : Category.CLAIM,
                method,
                path,
                headers,
                body,
                seconds,
                repeatable)
            .withHeader("Prefer", "wait=" + seconds);
  }

  /** Returns a copy of a long poll that the server must respond to at once. */
  public Call immediate() {
    return waitSeconds == 0
        ? this
        : new Call(Category.READ, method, path, headers, body, 0, repeatable)
            .withHeader("Prefer", "wait=0");
  }

  /**
   * Returns a copy that only one cluster may execute, because it contains a revision or token of
   * that cluster.
   *
   * @param cluster the cluster's identity, or an empty string if its servers have not sent one
   */
  public Call inCluster(String cluster) {
    return withHeader(CLUSTER, cluster);
  }

  /** Returns a copy that asks for a compressed response with only what this client uses. */
  public Call minimal() {
    return withHeader("Accept-Encoding", "gzip");
  }

  boolean isMinimal() {
    return headers.containsKey("Accept-Encoding");
  }

  /** Returns the cluster that the call is bound to, or null if any cluster may execute it. */
  public @Nullable String cluster() {
    return headers.get(CLUSTER);
  }

  /** Returns the numeric ETag that the call sends, or -1. */
  public long etag() {
    return ApiResponse.parseEtag(headers.getOrDefault("If-None-Match", ""));
  }

  public Call withHeader(String name, String value) {
    Map<String, String> copy = new LinkedHashMap<>(headers);
    copy.put(name, value);
    return new Call(category, method, path, copy, body, waitSeconds, repeatable);
  }

  boolean waits() {
    return waitSeconds > 0;
  }

  boolean isRenewal() {
    return category == Category.LEASE;
  }

  /** Returns whether the request may still run when its caller has stopped waiting for it. */
  boolean mayOutliveCaller() {
    return isRenewal() || (isRead() && !waits());
  }

  public boolean isReadByPost() {
    return isRead() && method.equals("POST");
  }

  public boolean isRead() {
    return category == Category.READ || category == Category.POLL || method.equals("GET");
  }
}
