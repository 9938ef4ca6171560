package dev.muster.gitsource;

import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The headers with which a Git host proves that it has the webhook secret. A proof that the request
 * lacks is empty. {@link PushVerifier} checks the others.
 *
 * @param token the secret itself, as GitLab's older webhooks send it
 * @param hmac the HMAC-SHA256 of the event, in lowercase hexadecimal
 * @param standardSignatures GitLab's Standard Webhooks signatures, separated by spaces
 * @param standardPrefix the text that those signatures cover before the body
 * @param isForm whether the body is a URL-encoded form
 */
public record PushSignature(
    String token, String hmac, String standardSignatures, String standardPrefix, boolean isForm) {

  /** Reads a request's headers. */
  public static PushSignature of(Function<String, @Nullable String> headers) {
    UnaryOperator<String> header = name -> Objects.requireNonNullElse(headers.apply(name), "");
    // Without a secret, Gitea still sends these headers, with nothing after "sha256=" or "sha1=".
    String hmac =
        Stream.of("X-Hub-Signature-256", "X-Gitea-Signature", "X-Hub-Signature")
            .map(header)
            .map(value -> value.substring(value.indexOf('=') + 1).toLowerCase(Locale.ROOT))
            .filter(digest -> !digest.isEmpty())
            .findFirst()
            .orElse("");
    return new PushSignature(
        header.apply("X-Gitlab-Token"),
        hmac,
        header.apply("webhook-signature"),
        header.apply("webhook-id") + "." + header.apply("webhook-timestamp") + ".",
        header
            .apply("Content-Type")
            .toLowerCase(Locale.ROOT)
            .startsWith("application/x-www-form-urlencoded"));
  }

  /** Returns whether the request claims to be signed. */
  public boolean isPresent() {
    return !token.isEmpty() || !hmac.isEmpty() || !standardSignatures.isEmpty();
  }

  /** Omits the token. */
  @Override
  public String toString() {
    return "PushSignature";
  }
}
