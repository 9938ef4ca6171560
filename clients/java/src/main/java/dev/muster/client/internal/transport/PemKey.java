package dev.muster.client.internal.transport;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a PEM private key. The JDK reads only PKCS #8, but cert-manager and OpenSSL also write
 * PKCS #1 (RSA) and SEC 1 (EC).
 */
final class PemKey {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END ");
  private static final byte SEQUENCE = 0x30;
  private static final byte OCTET_STRING = 0x04;
  private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

  private PemKey() {}

  /** Returns the key, or fails if it is malformed or does not belong to the public key. */
  static PrivateKey parse(String pem, PublicKey publicKey) throws GeneralSecurityException {
    Matcher block = BLOCK.matcher(pem);
    if (!block.find()) {
      throw new InvalidKeyException(
          pem.contains("ENCRYPTED")
              ? "encrypted keys are not supported"
              : "the file contains no PEM private key");
    }
    byte[] der;
    try {
      der = Base64.getMimeDecoder().decode(block.group(2));
    } catch (IllegalArgumentException e) {
      throw new InvalidKeyException("the key is not valid base64", e);
    }
    if (block.group(1) != null) {
      der =
          element(SEQUENCE, VERSION_0, algorithmIdentifier(publicKey), element(OCTET_STRING, der));
    }
    PrivateKey key =
        KeyFactory.getInstance(publicKey.getAlgorithm())
            .generatePrivate(new PKCS8EncodedKeySpec(der));
    if (!isPair(key, publicKey)) {
      throw new InvalidKeyException("the key belongs to another certificate");
    }
    return key;
  }

  private static boolean isPair(PrivateKey key, PublicKey publicKey)
      throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(
            switch (key.getAlgorithm()) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              default -> key.getAlgorithm();
            });
    signature.initSign(key);
    signature.update(publicKey.getEncoded());
    byte[] signed = signature.sign();
    signature.initVerify(publicKey);
    signature.update(publicKey.getEncoded());
    return signature.verify(signed);
  }

  /** Returns the first element of the public key's DER encoding, which PKCS #8 uses too. */
  private static byte[] algorithmIdentifier(PublicKey key) {
    ByteBuffer der = ByteBuffer.wrap(key.getEncoded());
    readHeader(der);
    int start = der.position();
    int length = readHeader(der);
    return Arrays.copyOfRange(der.array(), start, der.position() + length);
  }

  /** Consumes an element's tag and length, and returns the length. */
  private static int readHeader(ByteBuffer der) {
    der.get();
    byte first = der.get();
    if (first >= 0) {
      return first;
    }
    int length = 0;
    for (int i = 0; i < (first & 0x7f); i++) {
      length = (length << 8) | Byte.toUnsignedInt(der.get());
    }
    return length;
  }

  private static byte[] element(byte tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream der = new ByteArrayOutputStream();
    der.write(tag);
    int lengthBytes = (Integer.SIZE - Integer.numberOfLeadingZeros(length) + 7) / 8;
    if (length > 0x7f) {
      der.write(0x80 | lengthBytes);
    }
    for (int i = Math.max(lengthBytes, 1) - 1; i >= 0; i--) {
      der.write(length >>> (8 * i));
    }
    Arrays.stream(parts).forEach(der::writeBytes);
    return der.toByteArray();
  }
}
