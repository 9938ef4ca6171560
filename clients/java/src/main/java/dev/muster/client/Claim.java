package dev.muster.client;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a session wants of the servers: locks, the lead in an election, permits, an item of a queue,
 * to be one of those who begin together.
 *
 * @param names in order; several only of locks
 * @param json how it is wanted
 */
record Claim(String namespace, Kind kind, List<String> names, String json) {
  /** What it is that is claimed. */
  enum Kind {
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
     * @param token how the servers call what it is got with
     * @param release says what is given back, before the token
     */
    Kind(String collection, String claims, String token, String release) {
      this.collection = collection;
      this.claims = claims;
      this.token = token;
      this.release = release;
    }

    /** Whether a session that has it may get the same again, and may say that it stays in line. */
    boolean isReentrant() {
      return this != QUEUE && this != DOUBLE_BARRIER;
    }
  }

  static final String SECRET = "Muster-Session-Secret";

  /**
   * Of these names, each once.
   *
   * @throws MusterException {@link MusterException#INVALID_NAME} of what would be several names
   */
  static Claim of(String namespace, Kind kind, Collection<String> names, String json) {
    for (String name : names) {
      if (name.isEmpty() || name.indexOf(',') >= 0) {
        throw new MusterException(
            MusterException.INVALID_NAME, "'" + name + "' is not a valid name for " + what(kind));
      }
    }
    return new Claim(namespace, kind, List.copyOf(new TreeSet<>(names)), json);
  }

  private static String what(Kind kind) {
    return kind.collection;
  }

  /** The same, wanted in another way. */
  Claim withJson(String newJson) {
    return new Claim(namespace, kind, names, newJson);
  }

  /** By which fences know them, wherever they are sent to: {@code shop/locks/orders}. */
  List<String> keys() {
    return names.stream().map(this::key).toList();
  }

  private String key(String name) {
    return namespace + "/" + kind.collection + "/" + name;
  }

  /** The name in a key. */
  static String name(String key) {
    return key.substring(key.lastIndexOf('/') + 1);
  }

  String path(String session) {
    return path(names, session);
  }

  private String path(Collection<String> some, String session) {
    return Paths.namespace(namespace)
        + "/"
        + kind.collection
        + "/"
        + String.join(",", some.stream().map(name -> Paths.encode(name, "")).toList())
        + "/"
        + kind.claims
        + "/"
        + session;
  }

  /**
   * Asks for it.
   *
   * @param stay whether the session keeps its place in the queue beyond the request
   */
  Call ask(String session, int waitSeconds, boolean stay) {
    return Call.claim(
        path(session) + (stay && kind.isReentrant() ? "?stay=true" : ""),
        json.getBytes(StandardCharsets.UTF_8),
        waitSeconds);
  }

  /** Gives up whatever the session holds of it or waits for. */
  Call withdraw(String session) {
    return Call.write("DELETE", path(session), null, true);
  }

  /** Gives back what has this token, and nothing that was got later. */
  Call release(Collection<String> some, String session, long token) {
    return Call.write("DELETE", path(some, session) + kind.release + token, null, true);
  }

  /** Has an item of a queue gone for good. */
  Call acknowledge(String session, long token) {
    return Call.write("DELETE", path(session) + "?token=" + token, null, true);
  }

  /**
   * What was granted, by key.
   *
   * @throws MusterException {@link MusterException#INVALID_ANSWER} if the answer does not tell
   */
  SortedMap<String, Long> tokens(Answer answer) {
    SortedMap<String, Long> tokens = new TreeMap<>();
    try {
      Map<String, @Nullable Object> body = Json.object(answer.body());
      for (String name : names) {
        Object token =
            body.get("tokens") instanceof Map<?, ?> each ? each.get(name) : body.get(kind.token);
        if (!(token instanceof Long number)) {
          throw new Json.MalformedException("no " + kind.token + " of '" + name + "'");
        }
        tokens.put(key(name), number);
      }
    } catch (Json.MalformedException e) {
      throw new MusterException(MusterException.INVALID_ANSWER, String.valueOf(e.getMessage()));
    }
    return tokens;
  }

  /** For people. */
  @Override
  public String toString() {
    return String.join(", ", keys());
  }
}
