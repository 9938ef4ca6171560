package dev.muster.cli.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.cli.output.Terminal;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Hides secret values in a message. It hides their words too, as a parser quotes only one. */
final class SecretMask {
  static final SecretMask NONE = new SecretMask(List.of());

  /** Masking shorter words would garble a message, and hide next to nothing. */
  private static final int MASKED_CHARS_MIN = 4;

  private final List<String> secrets;

  SecretMask(List<String> secrets) {
    this.secrets = secrets;
  }

  boolean isEmpty() {
    return secrets.isEmpty();
  }

  /** Returns a mask for only those secrets that are part of these values. */
  SecretMask retaining(Set<String> values) {
    return new SecretMask(
        secrets.stream()
            .filter(secret -> values.stream().anyMatch(value -> value.contains(secret)))
            .toList());
  }

  /** Returns whether a file has all words of a secret. Its format may escape the rest. */
  boolean occursIn(byte[] content) {
    String text = new String(content, UTF_8);
    return secrets.stream()
        .anyMatch(secret -> !secret.isEmpty() && words(secret).allMatch(text::contains));
  }

  private static Stream<String> words(String secret) {
    return Stream.of(secret.split("\\W+", -1));
  }

  /** Prints a command's output, if it has any. */
  void print(String output, Terminal terminal) {
    if (!output.isEmpty()) {
      terminal.note(apply(output));
    }
  }

  String apply(String message) {
    List<String> longestFirst =
        secrets.stream()
            .flatMap(value -> Stream.concat(Stream.of(value), words(value)))
            .filter(text -> text.length() >= MASKED_CHARS_MIN && message.contains(text))
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
    String masked = message;
    for (String secret : longestFirst) {
      masked = masked.replace(secret, "***");
    }
    return masked;
  }
}
