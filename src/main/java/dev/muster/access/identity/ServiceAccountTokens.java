package dev.muster.access.identity;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongSupplier;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/**
 * Verifies Kubernetes service account tokens with the cluster's public keys. Thread-safe and
 * non-blocking.
 */
public final class ServiceAccountTokens {
  private static final String SUBJECT_PREFIX = "system:serviceaccount:";
  private static final String EXPIRED = "has expired. Read the token file again";
  private static final int CACHED_TOKENS_MAX = 10_000;

  /** How far the API server's clock may be ahead when it issues a token. */
  private static final int CLOCK_SKEW_SECONDS = 60;

  private final String audience;
  private final LongSupplier clock;
  private volatile @Nullable Trust trust;

  /** The cluster's keys, and the tokens that they have verified, by digest. */
  private record Trust(
      KubernetesIssuer.Keys source, List<JsonWebKey> keys, Cache<String, Verified> verified) {}

  private record Verified(List<Principal> principals, long expiresMillis) {}

  public ServiceAccountTokens(String audience, LongSupplier clock) {
    this.audience = audience;
    this.clock = clock;
  }

  /** Returns whether the text claims to be a service account token, without verifying it. */
  public static boolean isToken(String text) {
    try {
      return subject(
              new JwtConsumerBuilder()
                  .setSkipAllValidators()
                  .setSkipSignatureVerification()
                  .build()
                  .processToClaims(text))
          .startsWith(SUBJECT_PREFIX);
    } catch (InvalidJwtException malformed) {
      return false;
    }
  }

  /** Replaces the keys. Tokens that were signed with a removed key stop working at once. */
  public void trust(KubernetesIssuer.Keys keys) throws JoseException {
    Trust current = trust;
    if (current == null || !current.source.equals(keys)) {
      trust =
          new Trust(
              keys,
              new JsonWebKeySet(keys.jwks()).getJsonWebKeys(),
              Caffeine.newBuilder().executor(Runnable::run).maximumSize(CACHED_TOKENS_MAX).build());
    }
  }

  /**
   * Returns the token's principals: its service account, then all accounts of its namespace.
   *
   * @throws MusterException if the token is invalid, or with a retryable code until there are keys
   */
  public List<Principal> verify(String token) {
    Trust current = trust;
    if (current == null) {
      throw new MusterException(
              ErrorCode.UNAVAILABLE,
              "This node has not read the Kubernetes cluster's signing keys yet. If this persists,"
                  + " check its log.")
          .header("Retry-After", "1");
    }
    Verified verified =
        current.verified.get(
            Sha256.hex(token.getBytes(StandardCharsets.UTF_8)), digest -> verify(token, current));
    if (verified.expiresMillis <= clock.getAsLong()) {
      throw invalid(EXPIRED);
    }
    return verified.principals;
  }

  private Verified verify(String token, Trust current) {
    try {
      JwtClaims claims =
          new JwtConsumerBuilder()
              .setVerificationKeyResolver(new JwksVerificationKeyResolver(current.keys))
              .setJwsAlgorithmConstraints(ConstraintType.PERMIT, "RS256", "ES256", "ES384", "ES512")
              .setExpectedIssuer(current.source.issuer())
              .setExpectedAudience(audience)
              .setRequireExpirationTime()
              .setEvaluationTime(NumericDate.fromMilliseconds(clock.getAsLong()))
              .setAllowedClockSkewInSeconds(CLOCK_SKEW_SECONDS)
              .build()
              .processToClaims(token);
      return new Verified(
          principals(subject(claims)), claims.getExpirationTime().getValueInMillis());
    } catch (InvalidJwtException rejected) {
      throw invalid(reason(rejected));
    } catch (MalformedClaimException malformed) {
      throw invalid("is malformed");
    }
  }

  private static String subject(JwtClaims claims) {
    return claims.getClaimValue("sub") instanceof String subject ? subject : "";
  }

  private static List<Principal> principals(String subject) {
    String[] parts = subject.split(":", -1);
    if (!subject.startsWith(SUBJECT_PREFIX) || parts.length != 4) {
      throw invalid("does not name a service account");
    }
    return List.of(
        new Principal(Principal.Kind.SERVICEACCOUNT, parts[2] + "/" + parts[3]),
        new Principal(Principal.Kind.SERVICEACCOUNT, parts[2] + "/*"));
  }

  private String reason(InvalidJwtException rejected) {
    if (rejected.hasErrorCode(ErrorCodes.AUDIENCE_INVALID)
        || rejected.hasErrorCode(ErrorCodes.AUDIENCE_MISSING)) {
      return "is not for the audience '" + audience + "'. Mount a projected token that is";
    }
    if (rejected.hasErrorCode(ErrorCodes.EXPIRED)) {
      return EXPIRED;
    }
    return rejected.hasErrorCode(ErrorCodes.NOT_YET_VALID)
        ? "is not valid yet. Check this node's clock"
        : "was not issued by this Kubernetes cluster";
  }

  private static MusterException invalid(String problem) {
    return new MusterException(
        ErrorCode.INVALID_TOKEN, "The service account token " + problem + ".");
  }
}
