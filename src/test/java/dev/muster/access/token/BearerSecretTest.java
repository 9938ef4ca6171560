package dev.muster.access.token;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class BearerSecretTest {
  private final BearerSecret secret = new BearerSecret(Tokens.PREFIX, "ci", "0f".repeat(20));

  @Test
  void matchesOnlyItsWholeDigest() {
    String digest = secret.digest();

    assertTrue(secret.matches(digest));
    assertFalse(secret.matches(""));
    assertFalse(secret.matches(digest.substring(2)));
    assertFalse(secret.matches(digest + "00"));
    for (int i = 0; i < digest.length(); i++) {
      var other = new StringBuilder(digest);
      other.setCharAt(i, digest.charAt(i) == '0' ? '1' : '0');
      assertFalse(secret.matches(other.toString()), "digit " + i);
    }
  }
}
