package dev.muster.config.secret;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Spring Security's password-based encryption: AES-256 with a PBKDF2 key, and the IV in front. It
 * exists to read Config Server's values. Muster's own secrets use {@link Aes}.
 */
final class PasswordCipher {
  private static final int ITERATIONS = 1_024;
  private static final int BLOCK_BYTES = 16;

  private final SecretKeySpec key;
  private final boolean gcm;

  PasswordCipher(String password, byte[] salt, boolean gcm) throws GeneralSecurityException {
    var spec = new PBEKeySpec(password.toCharArray(), salt, ITERATIONS, Aes.KEY_BYTES * Byte.SIZE);
    byte[] derived =
        SecretKeyFactory.getInstance("PBKDF2WithHmacSHA1").generateSecret(spec).getEncoded();
    this.key = new SecretKeySpec(derived, "AES");
    this.gcm = gcm;
  }

  byte[] encrypt(byte[] plain) throws GeneralSecurityException {
    byte[] iv = Aes.random(BLOCK_BYTES);
    byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, iv).doFinal(plain);
    return ByteBuffer.allocate(iv.length + encrypted.length).put(iv).put(encrypted).array();
  }

  byte[] decrypt(byte[] data) throws GeneralSecurityException {
    if (data.length < 2 * BLOCK_BYTES) {
      throw new IllegalBlockSizeException("The ciphertext is too short");
    }
    return cipher(Cipher.DECRYPT_MODE, data).doFinal(data, BLOCK_BYTES, data.length - BLOCK_BYTES);
  }

  private Cipher cipher(int mode, byte[] startsWithIv) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance(gcm ? "AES/GCM/NoPadding" : "AES/CBC/PKCS5Padding");
    cipher.init(
        mode,
        key,
        gcm
            ? new GCMParameterSpec(BLOCK_BYTES * Byte.SIZE, startsWithIv, 0, BLOCK_BYTES)
            : new IvParameterSpec(startsWithIv, 0, BLOCK_BYTES));
    return cipher;
  }
}
