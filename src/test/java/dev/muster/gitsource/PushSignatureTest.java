package dev.muster.gitsource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PushSignatureTest {
  /** From {@code printf '{}' | openssl dgst -sha256 -hmac secret}. */
  private static final String HMAC =
      "77325902caca812dc259733aacd046b73817372c777b8d95b402647474516e13";

  @ParameterizedTest
  @CsvSource({
    "X-Hub-Signature-256, sha256=" + HMAC + ", true",
    "X-Hub-Signature, sha256=" + HMAC + ", true",
    "X-Gitea-Signature, " + HMAC + ", true",
    "X-Gitlab-Token, secret, false"
  })
  void verifiesEachHostsHeader(String header, String value, boolean coversBody) {
    Map<String, String> headers = Map.of(header, value);
    PushSignature signature = PushSignature.find(headers::get, "{}".getBytes(UTF_8));
    assertTrue(signature.matches("secret"));
    assertFalse(signature.matches("Secret"));
    assertTrue(coversBody != PushSignature.find(headers::get, new byte[1]).matches("secret"));
  }
}
