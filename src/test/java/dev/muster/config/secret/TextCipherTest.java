package dev.muster.config.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.junit.jupiter.api.Test;

/**
 * The ciphertexts were produced by Spring Security 6.5. Key stores are tested in {@code
 * compatibility/spring}.
 */
class TextCipherTest {
  private static final String PLAIN = "päss";
  private static final String SYMMETRIC =
      "47c7e9c401f57f82afa4f014dff445811d62c22ebd989429b91fa6b7e7e89019";
  private static final String RSA =
      "AICdPU+r1PF+G5HXyRNYLc3bvGW0m5SbpWZDX9M4ipUQ0NaNl9dToYya/cNvZoy6szwjMsfiybIoKkUrr6ZZ5nTVAczYUOoKe9CZ8si/woC4OGlOwJZKtDJWN7i/XoD1nCdmfGn5+7iaAnmXju3JH9r3K/tjfh9zLE8iSW4wmPtQV8MWFPny5s/EsaVLq+FWlKeVyLhbQ23REXuRKPvC6WVf";
  private static final String RSA_OAEP_GCM =
      "AIAljuX4bvF+bgpgnlgklxLbaqEpLolXJcEB2AXEr/4V3r0S2RDUQ1cMhJEktgIH78L6k6GUDs5aoQpGwT8Ukf9KHXjCAiLQq0+evOsLjGd8eTl9Jy5Je/bFxfOmNnKEHcuSfOi/w2yUh3QDIwESLrD6qx0xJ7TtKwK/d8ZRgBDc/eONwXZJ66v21wHrDZo+jFJOMcuGrEH484smD6ktJzHQFeUI4fw=";

  @Test
  void decryptsWithAPassword() throws Exception {
    assertDecrypts(TextCipher.ofKey("test-only", "deadbeef"), SYMMETRIC);
    assertEquals(Optional.empty(), TextCipher.ofKey("other", "deadbeef").decrypt(SYMMETRIC));
  }

  @Test
  void decryptsWithAPemKey() throws Exception {
    assertDecrypts(TextCipher.ofKey(pem(), "deadbeef"), RSA);
  }

  @Test
  void decryptsWithOaepAndGcm() throws Exception {
    var key =
        new RsaCipher(RsaCipher.parse(pem()), new TextCipher.RsaOptions(true, "pepper", true));
    assertEquals(PLAIN, new String(key.decrypt(RSA_OAEP_GCM), StandardCharsets.UTF_8));
  }

  @Test
  void rejectsOtherPemTypes() {
    assertThrows(
        GeneralSecurityException.class, () -> TextCipher.ofKey(pem().replace("RSA ", ""), "00"));
  }

  private static void assertDecrypts(TextCipher cipher, String encrypted) {
    assertEquals(Optional.of(PLAIN), cipher.decrypt(encrypted));
    assertEquals(Optional.of("{a:b}"), cipher.encrypt("{plain}{a:b}").flatMap(cipher::decrypt));
    for (String invalid : List.of("", "0", "ffff", "not base64", encrypted.substring(0, 40))) {
      assertEquals(Optional.empty(), cipher.decrypt(invalid), invalid);
    }
  }

  /** Returns an RSA private key as PEM, generated from a fixed seed. */
  private static String pem() throws Exception {
    Random random = new Random(1);
    BigInteger p = new BigInteger(512, random).setBit(511).nextProbablePrime();
    BigInteger q = new BigInteger(512, random).setBit(511).nextProbablePrime();
    BigInteger e = BigInteger.valueOf(65_537);
    BigInteger p1 = p.subtract(BigInteger.ONE);
    BigInteger q1 = q.subtract(BigInteger.ONE);
    BigInteger d = e.modInverse(p1.multiply(q1));
    var key = new RSAPrivateKey(p.multiply(q), e, d, p, q, d.mod(p1), d.mod(q1), q.modInverse(p));
    return "-----BEGIN RSA PRIVATE KEY-----\n"
        + Base64.getMimeEncoder().encodeToString(key.getEncoded())
        + "\n-----END RSA PRIVATE KEY-----\n";
  }
}
