package dev.muster.cli.sync;

import java.util.Comparator;
import java.util.List;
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

  String apply(String message) {
    List<String> longestFirst =
        secrets.stream()
            .flatMap(value -> Stream.concat(Stream.of(value), Stream.of(value.split("\\W+", -1))))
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
