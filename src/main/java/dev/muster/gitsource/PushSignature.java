package dev.muster.gitsource;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** A Git host's proof that a push notification comes from someone who has the webhook secret. */
public final class PushSignature {
  /** GitLab sends the secret itself. */
  private static final String TOKEN_HEADER = "X-Gitlab-Token";

  /** The other headers have an HMAC-SHA256 of the body. Bitbucket uses the last one. */
  private static final List<String> HEADERS =
      List.of(TOKEN_HEADER, "X-Hub-Signature-256", "X-Gitea-Signature", "X-Hub-Signature");

  private static final String ALGORITHM = "HmacSHA256";

  private final boolean isToken;
  private final String value;
  private final byte[] body;

  private PushSignature(boolean isToken, String value, byte[] body) {
    this.isToken = isToken;
    this.value = value;
    this.body = body;
  }

  public static boolean isPresent(Function<String, @Nullable String> headers) {
    return find(headers, new byte[0]) != null;
  }

  /** Returns the signature in a request's headers, or null if it has none. */
  public static @Nullable PushSignature find(
      Function<String, @Nullable String> headers, byte[] body) {
    for (String header : HEADERS) {
      String value = headers.apply(header);
      if (value != null && !value.isEmpty()) {
        return new PushSignature(header.equals(TOKEN_HEADER), value, body);
      }
    }
    return null;
  }

  boolean matches(String secret) {
    String actual = isToken ? value : value.toLowerCase(Locale.ROOT).replaceFirst("^sha256=", "");
    String expected = isToken ? secret : hmac(secret);
    return MessageDigest.isEqual(actual.getBytes(UTF_8), expected.getBytes(UTF_8));
  }

  private String hmac(String secret) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(secret.getBytes(UTF_8), ALGORITHM));
      return HexFormat.of().formatHex(mac.doFinal(body));
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
