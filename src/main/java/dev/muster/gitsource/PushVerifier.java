package dev.muster.gitsource;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.crypto.Mac;
import org.apache.commons.codec.digest.HmacAlgorithms;
import org.apache.commons.codec.digest.HmacUtils;

/**
 * Checks a push notification's signature while its body arrives, without keeping the body. Each
 * instance checks one request.
 */
public final class PushVerifier {

  private final List<Consumer<byte[]>> digests = new ArrayList<>();

  /**
   * One of them must hold. GitLab can send both a token and a signature, with different secrets.
   */
  private final List<BooleanSupplier> proofs = new ArrayList<>();

  /**
   * Prepares the checks that apply to a request.
   *
   * @param secret empty if the source has none, in which case the request must not be signed
   */
  public PushVerifier(PushSignature signature, String secret) {
    if (secret.isEmpty()) {
      proofs.add(() -> !signature.isPresent());
      return;
    }
    proofs.add(() -> isEqual(signature.token(), secret));
    if (!signature.hmac().isEmpty()) {
      digests.add(expectHex(signature.hmac(), secret)::update);
      if (signature.isForm()) {
        // GitHub signs a form as it is sent, but Gitea signs the value of its only field.
        digests.add(new PayloadField(expectHex(signature.hmac(), secret)));
      }
    }
    if (!signature.standardSignatures().isEmpty()) {
      expectStandard(signature, secret);
    }
  }

  /** Takes the next part of the body. */
  public void update(byte[] part) {
    digests.forEach(digest -> digest.accept(part));
  }

  /** Returns whether the request is accepted. Call this once, after the whole body. */
  public boolean finish() {
    return proofs.stream().anyMatch(BooleanSupplier::getAsBoolean);
  }

  /** Adds the proof that the returned HMAC ends with a value. */
  private Mac expectHex(String expected, String secret) {
    Mac mac = hmac(secret.getBytes(UTF_8));
    proofs.add(() -> isEqual(expected, HexFormat.of().formatHex(mac.doFinal())));
    return mac;
  }

  /** The timestamp's age is not checked, because a replayed request can only start a sync. */
  private void expectStandard(PushSignature signature, String secret) {
    Mac mac;
    try {
      mac = hmac(Base64.getDecoder().decode(secret.replaceFirst("^whsec_", "")));
    } catch (IllegalArgumentException notASigningToken) {
      return;
    }
    mac.update(signature.standardPrefix().getBytes(UTF_8));
    digests.add(mac::update);
    proofs.add(() -> {
      String actual = "v1," + Base64.getEncoder().encodeToString(mac.doFinal());
      return Arrays.stream(signature.standardSignatures().split(" ", -1))
          .anyMatch(sent -> isEqual(sent, actual));
    });
  }

  private static boolean isEqual(String sent, String actual) {
    return MessageDigest.isEqual(sent.getBytes(UTF_8), actual.getBytes(UTF_8));
  }

  private static Mac hmac(byte[] key) {
    return HmacUtils.getInitializedMac(HmacAlgorithms.HMAC_SHA_256, key);
  }

  /**
   * Decodes the form {@code payload=...} into an HMAC. An escape such as {@code %7B} may span two
   * parts. Other forms need no error, because they decode to a text that nobody has signed.
   */
  private static final class PayloadField implements Consumer<byte[]> {
    private final Mac mac;
    private int nameBytesLeft = "payload=".length();
    private int escapeDigitsLeft;
    private int escaped;

    PayloadField(Mac mac) {
      this.mac = mac;
    }

    @Override
    public void accept(byte[] part) {
      byte[] decoded = new byte[part.length];
      int length = 0;
      for (byte next : part) {
        if (nameBytesLeft > 0) {
          nameBytesLeft--;
        } else if (escapeDigitsLeft > 0) {
          escaped = (escaped << 4) | Character.digit(next, 16);
          if (--escapeDigitsLeft == 0) {
            decoded[length++] = (byte) escaped;
          }
        } else if (next == '%') {
          escapeDigitsLeft = 2;
          escaped = 0;
        } else {
          decoded[length++] = next == '+' ? (byte) ' ' : next;
        }
      }
      mac.update(decoded, 0, length);
    }
  }
}
