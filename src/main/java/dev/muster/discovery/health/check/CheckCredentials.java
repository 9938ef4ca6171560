package dev.muster.discovery.health.check;

import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.SecretException;
import dev.muster.discovery.instance.StoredJson;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts the parts of an HTTP check that may hold a credential: its query, header values and
 * body. The instance methods may block on the key command, and fail with a {@link SecretException}.
 */
public record CheckCredentials(Credentials credentials) {
  private static final String OWNER = "checks";

  /** Every check of a Consul client has one of these, and need not depend on the master key. */
  private static final Set<String> HARMLESS_HEADERS =
      Set.of("accept", "content-type", "host", "user-agent");

  private static final Pattern WORD = Pattern.compile("\\p{Alnum}{6}");
  private static final StoredJson<Request> JSON = new StoredJson<>(Request.class);

  /** A ciphertext, and the namespace whose data key has encrypted it. */
  public record Encrypted(String namespace, String text) {}

  /** The plaintext. The body is empty if there is none. */
  record Request(String path, SortedMap<String, String> headers, String body) {}

  /** Returns whether a check has a part that may be a credential, and is not encrypted. */
  public static boolean hasPlainText(CheckSpec check) {
    return check instanceof CheckSpec.Http http
        && http.encrypted() == null
        && sensitiveParts(http).findAny().isPresent();
  }

  private static Stream<String> sensitiveParts(CheckSpec.Http http) {
    Stream<String> headers =
        http.headers().entrySet().stream()
            .filter(header -> !HARMLESS_HEADERS.contains(header.getKey()))
            .map(Map.Entry::getValue);
    Stream<String> query = Stream.of(http.path().split("\\?", 2)).skip(1);
    return Stream.concat(headers, Stream.concat(query, Stream.ofNullable(http.body())))
        .filter(part -> !part.isEmpty());
  }

  /**
   * Returns whether a response may repeat a credential of the check, as error pages do. Six letters
   * or digits of it suffice, because the response may have been escaped or cut off.
   */
  public static boolean isQuotedIn(String response, CheckSpec.Http http) {
    return sensitiveParts(http)
        .flatMap(part -> WORD.matcher(part).results())
        .anyMatch(word -> !word.group().equals("Bearer") && response.contains(word.group()));
  }

  /**
   * Returns a check in the form in which it is stored.
   *
   * @param stored the instance's current check with that id. Its ciphertext is kept if it still
   *     fits, so that a repeated registration changes nothing
   */
  public CheckSpec encrypt(
      State state,
      String namespace,
      CheckSpec check,
      @Nullable CheckSpec stored,
      List<Guard> guards,
      List<Change> changes) {
    if (!(check instanceof CheckSpec.Http http) || !hasPlainText(http)) {
      return check;
    }
    String plain =
        JSON.toText(
            new Request(http.path(), http.headers(), Objects.requireNonNullElse(http.body(), "")));
    Encrypted encrypted = stored instanceof CheckSpec.Http before ? before.encrypted() : null;
    if (encrypted == null || !credentials.matches(state, namespace, OWNER, encrypted.text, plain)) {
      encrypted =
          new Encrypted(
              namespace, credentials.encrypt(state, namespace, OWNER, plain, guards, changes));
    }
    SortedMap<String, String> headers = new TreeMap<>(http.headers());
    headers.replaceAll((name, value) -> CheckHeaders.MASK);
    String body = http.body() == null ? null : CheckHeaders.MASK;
    return http.withRequest(CheckHeaders.maskQuery(http.path()), headers, body, encrypted);
  }

  /** Returns a stored check as it was registered. */
  public CheckSpec decrypt(State state, CheckSpec check) {
    if (!(check instanceof CheckSpec.Http http) || http.encrypted() == null) {
      return check;
    }
    Encrypted encrypted = http.encrypted();
    Request request =
        JSON.read(credentials.decrypt(state, encrypted.namespace, OWNER, encrypted.text));
    return http.withRequest(
        request.path, request.headers, request.body.isEmpty() ? null : request.body, null);
  }
}
