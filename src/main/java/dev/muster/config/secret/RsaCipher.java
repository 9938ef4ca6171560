package dev.muster.config.secret;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.IllegalBlockSizeException;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;

/**
 * Spring Security's RSA encryption. A value holds the length of a random password encrypted with
 * RSA, that password, and the text encrypted with the password.
 */
final class RsaCipher implements TextCipher.Key {
  private static final int PASSWORD_BYTES = 16;

  private final RSAPrivateCrtKey key;
  private final TextCipher.RsaOptions options;

  RsaCipher(RSAPrivateCrtKey key, TextCipher.RsaOptions options) {
    this.key = key;
    this.options = options;
  }

  /** Parses a PEM block of the type {@code RSA PRIVATE KEY}. Line breaks are optional. */
  static RSAPrivateCrtKey parse(String pem) throws GeneralSecurityException {
    String base64 = pem.replaceAll("-----[A-Z ]+-----|\\\\n|\\s", "");
    RSAPrivateKey parts = RSAPrivateKey.getInstance(Base64.getDecoder().decode(base64));
    return (RSAPrivateCrtKey)
        KeyFactory.getInstance("RSA")
            .generatePrivate(
                new RSAPrivateCrtKeySpec(
                    parts.getModulus(),
                    parts.getPublicExponent(),
                    parts.getPrivateExponent(),
                    parts.getPrime1(),
                    parts.getPrime2(),
                    parts.getExponent1(),
                    parts.getExponent2(),
                    parts.getCoefficient()));
  }

  @Override
  public String encrypt(byte[] plain) throws GeneralSecurityException {
    byte[] password = Aes.random(PASSWORD_BYTES);
    Key publicKey =
        KeyFactory.getInstance("RSA")
            .generatePublic(new RSAPublicKeySpec(key.getModulus(), key.getPublicExponent()));
    byte[] wrapped = rsa(Cipher.ENCRYPT_MODE, publicKey).doFinal(password);
    byte[] encrypted = aes(password).encrypt(plain);
    ByteBuffer value = ByteBuffer.allocate(Short.BYTES + wrapped.length + encrypted.length);
    value.putShort((short) wrapped.length).put(wrapped).put(encrypted);
    return Base64.getEncoder().encodeToString(value.array());
  }

  @Override
  public byte[] decrypt(String text) throws GeneralSecurityException {
    byte[] value = Base64.getDecoder().decode(text);
    int length = value.length < Short.BYTES ? 0 : ByteBuffer.wrap(value).getChar();
    if (Short.BYTES + length > value.length) {
      throw new IllegalBlockSizeException("The ciphertext is too short");
    }
    byte[] password = rsa(Cipher.DECRYPT_MODE, key).doFinal(value, Short.BYTES, length);
    return aes(password).decrypt(Arrays.copyOfRange(value, Short.BYTES + length, value.length));
  }

  @Override
  public Optional<String> publicKey() {
    BigInteger exponent = key.getPublicExponent();
    List<byte[]> fields =
        List.of(
            "ssh-rsa".getBytes(US_ASCII), exponent.toByteArray(), key.getModulus().toByteArray());
    ByteBuffer encoded =
        ByteBuffer.allocate(fields.stream().mapToInt(field -> Integer.BYTES + field.length).sum());
    fields.forEach(field -> encoded.putInt(field.length).put(field));
    return Optional.of(
        "ssh-rsa " + Base64.getEncoder().encodeToString(encoded.array()) + " application");
  }

  private Cipher rsa(int mode, Key rsaKey) throws GeneralSecurityException {
    Cipher cipher =
        Cipher.getInstance(options.oaep() ? "RSA/ECB/OAEPPadding" : "RSA/ECB/PKCS1Padding");
    cipher.init(mode, rsaKey);
    return cipher;
  }

  private PasswordCipher aes(byte[] password) throws GeneralSecurityException {
    return new PasswordCipher(
        HexFormat.of().formatHex(password), options.saltBytes(), options.gcm());
  }
}
