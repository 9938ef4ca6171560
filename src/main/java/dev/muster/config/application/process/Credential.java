package dev.muster.config.application.process;

import org.jspecify.annotations.Nullable;

/**
 * How a process authenticates, so that its rights can be checked without a request. Has no secret.
 *
 * @param kind the name of the identity's kind, such as {@code TOKEN}
 * @param detail for a token, the start of its hash, because a name can be used again. Otherwise the
 *     comma-separated roles of the last request
 * @param decrypts whether its node decrypts {@code {cipher}} values, which then need {@code reveal}
 * @param refusedService the last service that it was not allowed to register, or empty
 */
public record Credential(
    String kind, String name, String detail, boolean decrypts, String refusedService) {
  /** Returns this credential with the refusal of an earlier one, unless it has its own. */
  Credential after(@Nullable Credential earlier) {
    return earlier == null || !refusedService.isEmpty()
        ? this
        : new Credential(kind, name, detail, decrypts, earlier.refusedService);
  }

  String encode() {
    return String.join("\n", kind, detail, Boolean.toString(decrypts), refusedService, name);
  }

  static Credential decode(String text) {
    String[] at = text.split("\n", 5);
    return new Credential(at[0], at[4], at[1], Boolean.parseBoolean(at[2]), at[3]);
  }
}
