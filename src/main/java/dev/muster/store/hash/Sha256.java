package dev.muster.store.hash;

import java.security.MessageDigest;
import java.util.HexFormat;
import org.apache.commons.codec.digest.DigestUtils;

/** SHA-256 without the checked exception: every Java platform supports it. */
public final class Sha256 {
  /** Every request hashes its token, and looking up the algorithm costs more than that. */
  private static final ThreadLocal<MessageDigest> DIGEST =
      ThreadLocal.withInitial(Sha256::newDigest);

  private Sha256() {}

  public static MessageDigest newDigest() {
    return DigestUtils.getSha256Digest();
  }

  public static byte[] of(byte[] bytes) {
    return DIGEST.get().digest(bytes);
  }

  public static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(of(bytes));
  }
}
