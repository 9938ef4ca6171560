package dev.muster.webhook;

import dev.muster.error.MusterException;
import java.util.Base64;
import org.apache.commons.codec.digest.HmacAlgorithms;
import org.apache.commons.codec.digest.HmacUtils;

/** A symmetric key of the Standard Webhooks specification. */
public final class SigningSecret {
  private static final int BYTES_MIN = 24;
  private static final int BYTES_MAX = 64;

  private final byte[] key;

  private SigningSecret(byte[] key) {
    this.key = key;
  }

  /**
   * Parses a secret as the specification's libraries do, for which the prefix is optional.
   *
   * @throws MusterException with {@code invalid-field}, without quoting the text
   */
  public static SigningSecret parse(String text) {
    byte[] key;
    try {
      key = Base64.getDecoder().decode(text.replaceFirst("^whsec_", ""));
    } catch (IllegalArgumentException malformed) {
      key = new byte[0];
    }
    if (key.length < BYTES_MIN || key.length > BYTES_MAX) {
      throw MusterException.invalidField(
          "secret",
          "must be 'whsec_' followed by %d to %d bytes in base64, such as the output of 'openssl rand -base64 32'"
              .formatted(BYTES_MIN, BYTES_MAX));
    }
    return new SigningSecret(key);
  }

  /** Returns the value of the {@code webhook-signature} header. */
  public String sign(String id, long timestampSeconds, String body) {
    String signed = id + '.' + timestampSeconds + '.' + body;
    byte[] hmac = new HmacUtils(HmacAlgorithms.HMAC_SHA_256, key).hmac(signed);
    return "v1," + Base64.getEncoder().encodeToString(hmac);
  }
}
