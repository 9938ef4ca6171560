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
 * Encrypts cache files with AES-256-GCM, under a key derived from a credential. An encrypted file
 * consists of a line that names the format, a random nonce and the encrypted plain file.
 */
public final class CacheKey {
  private static final byte[] MAGIC = "muster-cache aes-gcm 1\n".getBytes(StandardCharsets.UTF_8);
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;

  private final byte[] key;

  private CacheKey(byte[] key) {
    this.key = key;
  }

  CacheKey(String credential) {
    this(credential, MAGIC);
  }

  /** The credential is the HMAC's message: as its key, a long one would count only by its hash. */
  public CacheKey(String credential, byte[] purpose) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(purpose, "HmacSHA256"));
      key = mac.doFinal(credential.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e); // Every Java platform has HMAC-SHA256.
    }
  }

  static boolean isEncrypted(byte[] file) {
    return file.length >= MAGIC.length + NONCE_BYTES + TAG_BYTES
        && Arrays.equals(file, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
  }

  public boolean isSameAs(CacheKey other) {
    return MessageDigest.isEqual(key, other.key);
  }

  /** Returns another key, encrypted with this one. */
  byte[] wrap(CacheKey other) {
    return encrypt(other.key);
  }

  /** Reverses {@link #wrap}. Returns null if the bytes have another key or are damaged. */
  @Nullable CacheKey unwrap(byte[] wrapped) {
    byte[] other = isEncrypted(wrapped) ? decrypt(wrapped) : null;
    return other == null ? null : new CacheKey(other);
  }

  byte[] encrypt(byte[] plain) {
    return encrypt(MAGIC, plain);
  }

  /** Returns the header, followed by a random nonce and the encrypted bytes. */
  public byte[] encrypt(byte[] header, byte[] plain) {
    byte[] nonce = new byte[NONCE_BYTES];
    new SecureRandom().nextBytes(nonce);
    try {
      byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, nonce).doFinal(plain);
      return ByteBuffer.allocate(header.length + NONCE_BYTES + encrypted.length)
          .put(header)
          .put(nonce)
          .put(encrypted)
          .array();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e); // Every Java platform has AES-GCM.
    }
  }

  /**
   * Decrypts a file that {@link #isEncrypted}. Returns null if it has another key or is damaged.
   */
  byte @Nullable [] decrypt(byte[] file) {
    return decrypt(MAGIC.length, file);
  }

  /** Decrypts what follows a header. Returns null if it has another key or is damaged. */
  public byte @Nullable [] decrypt(int headerBytes, byte[] file) {
    int start = headerBytes + NONCE_BYTES;
    if (file.length < start + TAG_BYTES) {
      return null;
    }
    try {
      return cipher(Cipher.DECRYPT_MODE, Arrays.copyOfRange(file, headerBytes, start))
          .doFinal(file, start, file.length - start);
    } catch (AEADBadTagException e) {
      return null;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private Cipher cipher(int mode, byte[] nonce) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    return cipher;
  }
}
