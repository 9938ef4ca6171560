package dev.muster.client.internal.cache;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts caches with AES-256-GCM, under a key derived from a credential. Sealed data is a random
 * nonce, followed by the ciphertext. An encrypted file of the client's cache has a line that names
 * the format before that.
 */
public final class CacheKey {
  private static final String FORMAT = "muster-cache aes-gcm 1\n";
  private static final byte[] MAGIC = FORMAT.getBytes(StandardCharsets.UTF_8);
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;

  private final byte[] key;

  private CacheKey(byte[] key) {
    this.key = key;
  }

  CacheKey(String credential) {
    this(FORMAT, credential);
  }

  /** The credential is the HMAC's message: as its key, a long one would count only by its hash. */
  public CacheKey(String purpose, String credential) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(purpose.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
      key = mac.doFinal(credential.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e); // Every Java platform has HMAC-SHA256.
    }
  }

  static boolean isEncrypted(byte[] file) {
    return file.length >= MAGIC.length + NONCE_BYTES + TAG_BYTES
        && Arrays.equals(file, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
  }

  boolean isSameAs(CacheKey other) {
    return MessageDigest.isEqual(key, other.key);
  }

  /** Returns another key, sealed with this one. */
  byte[] wrap(CacheKey other) {
    return seal(other.key);
  }

  /** Reverses {@link #wrap}. Returns null if the bytes have another key or are damaged. */
  @Nullable CacheKey unwrap(byte[] wrapped) {
    byte[] other = open(wrapped);
    return other == null ? null : new CacheKey(other);
  }

  byte[] encrypt(byte[] plain) {
    return concat(MAGIC, seal(plain));
  }

  /**
   * Decrypts a file that {@link #isEncrypted}. Returns null if it has another key or is damaged.
   */
  byte @Nullable [] decrypt(byte[] file) {
    return open(Arrays.copyOfRange(file, MAGIC.length, file.length));
  }

  private byte[] seal(byte[] plain) {
    byte[] nonce = new byte[NONCE_BYTES];
    new SecureRandom().nextBytes(nonce);
    try {
      return concat(nonce, cipher(Cipher.ENCRYPT_MODE, nonce).doFinal(plain));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e); // Every Java platform has AES-GCM.
    }
  }

  /** Reverses {@link #seal}. Returns null if the data has another key or is damaged. */
  public byte @Nullable [] open(byte[] sealed) {
    if (sealed.length < NONCE_BYTES + TAG_BYTES) {
      return null;
    }
    try {
      return cipher(Cipher.DECRYPT_MODE, Arrays.copyOf(sealed, NONCE_BYTES))
          .doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES);
    } catch (AEADBadTagException e) {
      return null;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static byte[] concat(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  private Cipher cipher(int mode, byte[] nonce) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    return cipher;
  }
}
