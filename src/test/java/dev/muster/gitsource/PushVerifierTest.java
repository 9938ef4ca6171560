package dev.muster.gitsource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PushVerifierTest {
  private static final String EVENT = "{\"a\": \"ö+\"}";
  private static final String FORM = "payload=%7B%22a%22%3A+%22%C3%B6%2B%22%7D";

  /** From {@code openssl dgst -sha256 -hmac secret}. */
  private static final String EVENT_HMAC =
      "76dd5a94a15093116793f0d77521047f4618259e65393e71ca80c118ca7405b8";

  private static final String FORM_HMAC =
      "4261831ab4f106b9d9398d317648234bdb61081f64505969c621365711aee8a7";

  /** Passes the body byte by byte, which splits every escape. */
  private static boolean accepts(Map<String, String> headers, String body, String secret) {
    var verifier = new PushVerifier(PushSignature.of(headers::get), secret);
    for (byte next : body.getBytes(UTF_8)) {
      verifier.update(new byte[] {next});
    }
    return verifier.finish();
  }

  @ParameterizedTest
  @CsvSource({
    "X-Hub-Signature-256, sha256=" + EVENT_HMAC + ", true",
    "X-Hub-Signature, sha256=" + EVENT_HMAC + ", true",
    "X-Gitea-Signature, " + EVENT_HMAC + ", true",
    "X-Gitlab-Token, secret, false"
  })
  void verifiesEachHostsHeader(String header, String value, boolean coversBody) {
    Map<String, String> headers = Map.of(header, value);
    assertTrue(accepts(headers, EVENT, "secret"));
    assertFalse(accepts(headers, EVENT, "Secret"));
    assertFalse(accepts(headers, EVENT, ""));
    assertEquals(!coversBody, accepts(headers, EVENT + " ", "secret"));
  }

  @Test
  void giteasEmptySignaturesCountAsUnsigned() {
    var headers =
        Map.of(
            "X-Hub-Signature-256", "sha256=", "X-Hub-Signature", "sha1=", "X-Gitea-Signature", "");
    assertTrue(accepts(headers, EVENT, ""));
    assertFalse(accepts(headers, EVENT, "secret"));
    assertFalse(accepts(Map.of(), EVENT, "secret"));
  }

  @ParameterizedTest
  @ValueSource(strings = {EVENT_HMAC, FORM_HMAC})
  void formIsSignedAsSentOrByItsPayload(String hmac) {
    var headers =
        Map.of(
            "X-Hub-Signature-256",
            "sha256=" + hmac,
            "Content-Type",
            "application/x-www-form-urlencoded");
    assertTrue(accepts(headers, FORM, "secret"));
    assertFalse(accepts(headers, FORM, "Secret"));
    assertFalse(accepts(headers, FORM + "&a=b", "secret"));
    assertFalse(accepts(headers, FORM.replace("%7B", "%zö"), "secret"));
  }

  /** Uses the test vector of the Standard Webhooks libraries. */
  @Test
  void verifiesGitLabsSigningToken() {
    String secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
    String body = "{\"test\": 2432232314}";
    Map<String, String> headers = new HashMap<>();
    headers.put("webhook-id", "msg_p5jXN8AQM9LWM0D4loKWxJek");
    headers.put("webhook-timestamp", "1614265330");
    headers.put("webhook-signature", "v1,b2xk v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
    headers.put("X-Gitlab-Token", "older-secret");
    assertTrue(accepts(headers, body, secret));
    assertTrue(accepts(headers, body, "older-secret"));
    assertFalse(accepts(headers, body + " ", secret));
    assertFalse(accepts(headers, body, "whsec_"));
    headers.put("webhook-timestamp", "1614265331");
    assertFalse(accepts(headers, body, secret));
  }
}
