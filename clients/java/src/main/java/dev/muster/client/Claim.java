package dev.muster.client;

import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A session's request for locks, leadership, semaphore permits, a queue item or entry to a double
 * barrier.
 *
 * @param names sorted; only a lock claim can have several
 * @param json the request body
 */
record Claim(String namespace, Primitive primitive, List<String> names, String json) {
  enum Primitive {
    LOCK("locks", "claims", "token", "?token="),
    ELECTION("elections", "candidates", "term", "?token="),
    SEMAPHORE("semaphores", "claims", "token", "?token="),
    QUEUE("queues", "consumers", "token", "?requeue=true&token="),
    DOUBLE_BARRIER("double-barriers", "members", "round", "?round=");

    private final String collection;
    private final String claims;
    private final String token;
    private final String release;

    /**
     * Describes the API of one type of claim.
     *
     * @param token the response field that holds the fencing token
     * @param release the query of a release request, up to the token's value
     */
    Primitive(String collection, String claims, String token, String release) {
      this.collection = collection;
      this.claims = claims;
      this.token = token;
      this.release = release;
    }

    /** Returns whether a holder may reacquire it, and a waiter keeps its place between requests. */
    boolean isReentrant() {
      return this != QUEUE && this != DOUBLE_BARRIER;
    }
  }

  static final String SECRET_HEADER = "Muster-Session-Secret";

  /**
   * Creates a claim on these names, without duplicates.
   *
   * @throws MusterException {@link MusterException#INVALID_NAME} if a name is empty or contains a
   *     comma
   */
  static Claim of(String namespace, Primitive primitive, Collection<String> names, String json) {
    for (String name : names) {
      if (name.isEmpty() || name.indexOf(',') >= 0) {
        throw new MusterException(
            MusterException.INVALID_NAME,
            "'" + name + "' is not a valid name for " + collectionOf(primitive));
      }
    }
    return new Claim(namespace, primitive, List.copyOf(new TreeSet<>(names)), json);
  }

  private static String collectionOf(Primitive primitive) {
    return primitive.collection;
  }

  Claim withJson(String newJson) {
    return new Claim(namespace, primitive, names, newJson);
  }

  /** Returns the qualified names that fences use, such as {@code shop/locks/orders}. */
  List<String> keys() {
    return names.stream().map(this::key).toList();
  }

  private String key(String name) {
    return namespace + "/" + primitive.collection + "/" + name;
  }

  /** Returns the unqualified name in a key. */
  static String name(String key) {
    return key.substring(key.lastIndexOf('/') + 1);
  }

  String path(String session) {
    return path(names, session);
  }

  private String path(Collection<String> subset, String session) {
    return ApiPaths.namespace(namespace)
        + "/"
        + primitive.collection
        + "/"
        + String.join(",", subset.stream().map(name -> ApiPaths.encode(name, "")).toList())
        + "/"
        + primitive.claims
        + "/"
        + session;
  }

  /**
   * Creates the acquire request.
   *
   * @param stay whether the session keeps its queue position after the request returns
   */
  Call acquire(String session, int waitSeconds, boolean stay) {
    return Call.claim(
        path(session) + (stay && primitive.isReentrant() ? "?stay=true" : ""),
        json.getBytes(StandardCharsets.UTF_8),
        waitSeconds);
  }

  /** Creates a request that releases the claim or leaves its wait queue, whatever the token. */
  Call withdraw(String session) {
    return Call.write("DELETE", path(session), null, true);
  }

  /** Creates a request that releases only the grant with this token, never a later one. */
  Call release(Collection<String> subset, String session, long token) {
    return Call.write("DELETE", path(subset, session) + primitive.release + token, null, true);
  }

  /** Creates a request that permanently removes a queue item. */
  Call acknowledge(String session, long token) {
    return Call.write("DELETE", path(session) + "?token=" + token, null, true);
  }

  /**
   * Returns the granted fencing tokens by key.
   *
   * @throws MusterException {@link MusterException#INVALID_ANSWER} if the response lacks one
   */
  SortedMap<String, Long> tokens(ApiResponse response) {
    SortedMap<String, Long> tokens = new TreeMap<>();
    try {
      Map<String, @Nullable Object> body = Json.object(response.body());
      for (String name : names) {
        Object token =
            body.get("tokens") instanceof Map<?, ?> each
                ? each.get(name)
                : body.get(primitive.token);
        if (!(token instanceof Long number)) {
          throw new Json.MalformedException("no " + primitive.token + " of '" + name + "'");
        }
        tokens.put(key(name), number);
      }
    } catch (Json.MalformedException e) {
      throw new MusterException(MusterException.INVALID_ANSWER, String.valueOf(e.getMessage()));
    }
    return tokens;
  }

  @Override
  public String toString() {
    return String.join(", ", keys());
  }
}
