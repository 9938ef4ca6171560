package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.Format;
import dev.muster.service.Call;
import dev.muster.service.Workers;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a file that has lost its line breaks, as with {@code curl -d @FILE}. A properties or
 * env file is then still valid, but its first value has swallowed all other keys.
 */
@Singleton
public class JoinedLines {
  private static final String KEY = "([\\p{L}\\d_.\\[\\]-]{1,128}+)[ \\t]*+[=:]";
  private static final Pattern ANY_KEY = Pattern.compile(KEY);
  private static final Pattern LINE_KEY = Pattern.compile("(?m)^[ \\t]*+(?:export )?" + KEY);

  private final ReplicatedStore store;
  private final Secrets secrets;

  JoinedLines(ReplicatedStore store, Secrets secrets) {
    this.store = store;
    this.secrets = secrets;
  }

  /**
   * Yields the content, or fails if it is one line that has swallowed a key of the current item.
   * The outcome tells of that item's keys, so a caller who may not read them is not checked.
   */
  public Uni<Content> check(Call call, ItemKey key, Content content) {
    Format format = content.format(key.name());
    String line = format == Format.PROPERTIES || !format.isStructured() ? content.text() : null;
    if (line == null || line.contains("\n") || !call.isAllowed(Verb.PUBLISH, key.address())) {
      return Uni.createFrom().item(content);
    }
    return Workers.offload(() -> {
      String current = currentText(call, key);
      if (current != null && swallowsKey(line, current)) {
        throw new MusterException(
            ErrorCode.INVALID_CONTENT,
            "The body is one line that contains other keys of '%s', because curl's -d removes line breaks. Send the file with --data-binary. If the line is intended, set a Content-Type."
                .formatted(key.name()));
      }
      return content;
    });
  }

  private @Nullable String currentText(Call call, ItemKey key) {
    State state = store.local();
    Node node = Configs.find(state, key.namespace(), key.name());
    if (node == null || !call.isAllowed(Verb.READ, key.address())) {
      return null;
    }
    Content stored = Content.of(node);
    if (!stored.isEncrypted() || !call.isAllowed(Verb.REVEAL, key.address())) {
      return stored.text();
    }
    try {
      return stored
          .withData(secrets.decrypt(state, key.namespace(), key.name(), stored.data()), false)
          .text();
    } catch (MusterException unreadable) {
      return null; // A secret that cannot be decrypted can still be replaced.
    }
  }

  /** In {@code pool=9db=prod}, what looks like the key {@code 9db} ends with the key {@code db}. */
  static boolean swallowsKey(String line, String currentText) {
    Set<String> lost = keys(LINE_KEY, currentText).collect(Collectors.toSet());
    keys(LINE_KEY, line).forEach(lost::remove);
    return keys(ANY_KEY, line)
        .skip(1)
        .flatMap(joined -> IntStream.range(0, joined.length()).mapToObj(joined::substring))
        .anyMatch(lost::contains);
  }

  private static Stream<String> keys(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1));
  }
}
