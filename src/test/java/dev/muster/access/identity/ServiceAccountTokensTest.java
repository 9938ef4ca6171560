package dev.muster.access.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.role.Administrators;
import dev.muster.access.role.Role;
import dev.muster.access.role.Roles;
import dev.muster.audit.AuditedOperation;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteQueues;
import java.util.List;
import java.util.Map;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Covers tokens that no API server issues. {@code KubernetesIT} uses real ones. */
class ServiceAccountTokensTest {
  private static final String CLAIMS =
      """
      {"iss": "cluster", "aud": ["muster"], "sub": "system:serviceaccount:shop:payment",
       "nbf": 1000, "exp": 2000}
      """;
  private static final Principal PAYMENT = Principal.parse("serviceaccount:shop/payment");

  private long nowMillis = 1_000_000;
  private final ServiceAccountTokens tokens = new ServiceAccountTokens("muster", () -> nowMillis);
  private PublicJsonWebKey key;

  @BeforeEach
  void rotateKey() throws JoseException {
    key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
    tokens.trust(new KubernetesIssuer.Keys("cluster", new JsonWebKeySet(key).toJson()));
  }

  @Test
  void acceptsTokenUntilItExpires() throws JoseException {
    String token = sign(CLAIMS);
    nowMillis = 1_999_999;
    assertEquals(List.of(PAYMENT, Principal.parse("serviceaccount:shop/*")), tokens.verify(token));
    nowMillis++;
    assertRejected(token, "expired");
  }

  @Test
  void forgetsTokensOfARemovedKey() throws JoseException {
    String token = sign(CLAIMS);
    tokens.verify(token);
    rotateKey();
    assertRejected(token, "not issued by");
  }

  @ParameterizedTest
  @CsvSource({
    "cluster, other, not issued by",
    "exp, other, not issued by",
    "aud, other, audience",
    "1000, 1061, not valid yet",
    "serviceaccount, node, does not name",
    ":payment, '', does not name"
  })
  void rejectsInvalidClaims(String valid, String invalid, String reason) throws JoseException {
    assertRejected(sign(CLAIMS.replace(valid, invalid)), reason);
  }

  @Test
  void rejectsUnsignedAndMalformedTokens() throws JoseException {
    String payload = sign(CLAIMS).split("\\.", -1)[1];
    assertRejected("eyJhbGciOiJub25lIn0." + payload + ".", "not issued by"); // {"alg":"none"}
    for (String malformed : List.of("eyJ", "eyJ..", "eyJ.a.b.c.d", sign("[]"))) {
      assertFalse(ServiceAccountTokens.isToken(malformed));
      assertRejected(malformed, "not issued by");
    }
  }

  @Test
  void leavesOtherSubjectsToSingleSignOn() throws JoseException {
    assertTrue(ServiceAccountTokens.isToken(sign(CLAIMS)));
    assertFalse(ServiceAccountTokens.isToken(sign("{\"sub\": \"jane\"}")));
  }

  @Test
  void isUnavailableWithoutKeys() throws JoseException {
    String token = sign(CLAIMS);
    ServiceAccountTokens starting = new ServiceAccountTokens("muster", () -> nowMillis);
    assertEquals(
        ErrorCode.UNAVAILABLE,
        assertThrows(MusterException.class, () -> starting.verify(token)).code());
  }

  @ParameterizedTest
  @ValueSource(strings = {"shop", "shop:payment", "*/payment", "shop/pay*", "Shop/payment"})
  void rejectsHoldersThatCouldNeverMatch(String name) {
    assertThrows(MusterException.class, () -> Principal.parse("serviceaccount:" + name));
  }

  @Test
  void aRoleKeepsItsServiceAccount() {
    try (LocalStore store = new LocalStore()) {
      Roles roles =
          new Roles(new OptimisticWriter(store, new WriteQueues()), Administrators.EVERY_CALLER);
      Role role = new Role("payment", "", List.of(), List.of(PAYMENT));
      AuditedOperation event = new AuditedOperation("test", "access", "", "", "", Map.of());
      roles.put(role, new Precondition.None(), event).join();
      assertEquals(role, Roles.get(store.local(), "payment"));
    }
  }

  private String sign(String claims) throws JoseException {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setAlgorithmHeaderValue("ES256");
    signature.setKey(key.getPrivateKey());
    signature.setPayload(claims);
    return signature.getCompactSerialization();
  }

  private void assertRejected(String token, String reason) {
    MusterException error = assertThrows(MusterException.class, () -> tokens.verify(token));
    assertEquals(ErrorCode.INVALID_TOKEN, error.code());
    assertTrue(error.getMessage().contains(reason), error::getMessage);
  }
}
