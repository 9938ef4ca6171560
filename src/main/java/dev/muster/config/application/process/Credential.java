package dev.muster.config.application.process;

import dev.muster.certificate.Validity;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * How a process authenticates, so that its rights can be checked without a request. Has no secret.
 *
 * @param kind the name of the identity's kind, such as {@code TOKEN}
 * @param detail for a token, the start of its hash, because a name can be used again. Otherwise the
 *     comma-separated roles of the last request
 * @param decrypts whether its node decrypts {@code {cipher}} values, which then need {@code reveal}
 * @param refusedService the last service that it was not allowed to register, or empty
 * @param certificate the validity of a client certificate. A short one is not recorded, because it
 *     is renewed between requests
 */
public record Credential(
    String kind,
    String name,
    String detail,
    boolean decrypts,
    String refusedService,
    @Nullable Validity certificate) {
  /**
   * Returns this credential with the refusal of an earlier one, unless it has its own. Of two
   * certificates with one name the newer counts, because old connections still present the other.
   */
  Credential after(@Nullable Credential earlier) {
    if (earlier == null) {
      return this;
    }
    String refused = refusedService.isEmpty() ? earlier.refusedService : refusedService;
    Validity known = name.equals(earlier.name) ? earlier.certificate : null;
    boolean isOlder =
        certificate != null && known != null && certificate.start().isBefore(known.start());
    return new Credential(kind, name, detail, decrypts, refused, isOlder ? known : certificate);
  }

  public boolean isCertificateExpired(long millis) {
    return certificate != null && certificate.end().toEpochMilli() < millis;
  }

  String encode() {
    String head =
        certificate == null ? kind : kind + " " + certificate.start() + " " + certificate.end();
    return String.join("\n", head, detail, Boolean.toString(decrypts), refusedService, name);
  }

  static Credential decode(String text) {
    String[] at = text.split("\n", 5);
    String[] head = at[0].split(" ", 3);
    var validity =
        head.length == 1 ? null : new Validity(Instant.parse(head[1]), Instant.parse(head[2]));
    return new Credential(head[0], at[4], at[1], Boolean.parseBoolean(at[2]), at[3], validity);
  }
}
