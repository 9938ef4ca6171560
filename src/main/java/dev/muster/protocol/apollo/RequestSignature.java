package dev.muster.protocol.apollo;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.Numbers;
import dev.muster.protocol.http.adapter.Exchange;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.HmacAlgorithms;
import org.apache.commons.codec.digest.HmacUtils;

/**
 * The access key signature of a request: an HMAC-SHA1 of its timestamp, path and query. The Java
 * client signs the whole path, and the Python client the part below the base path.
 */
record RequestSignature(String app, List<String> signedTexts, String signature) {
  static final String SCHEME = "Apollo ";

  private static final Pattern BASE_PATH = Pattern.compile("^(/ns/[^/]+)?/apollo");
  private static final long CLOCK_SKEW_MILLIS_MAX = 60_000;

  /** Parses the headers, and rejects a timestamp that is too far from the current time. */
  static RequestSignature parse(Exchange exchange, long nowMillis) {
    String[] parts = exchange.header("Authorization").substring(SCHEME.length()).split(":", -1);
    if (parts.length != 2) {
      throw new MusterException(
          ErrorCode.INVALID_TOKEN,
          "The Authorization header must be `Apollo <appId>:<signature>`.");
    }
    String timestamp = exchange.header("Timestamp");
    if (Math.abs(nowMillis - Numbers.parseNonNegative(timestamp)) > CLOCK_SKEW_MILLIS_MAX) {
      throw new MusterException(
          ErrorCode.INVALID_TOKEN,
          "The Timestamp header must be within one minute of the server's clock.");
    }
    String query = exchange.context().request().query();
    String suffix = query == null || query.isEmpty() ? "" : "?" + query;
    String path = HttpCalls.originalPath(exchange.context());
    String relative = BASE_PATH.matcher(exchange.context().request().path()).replaceFirst("");
    return new RequestSignature(
        parts[0],
        Stream.of(path, relative).map(signed -> timestamp + "\n" + signed + suffix).toList(),
        parts[1]);
  }

  boolean isSignedWith(byte[] key) {
    return signedTexts.stream().anyMatch(text -> signs(key, text));
  }

  private boolean signs(byte[] key, String signedText) {
    byte[] hmac = new HmacUtils(HmacAlgorithms.HMAC_SHA_1, key).hmac(signedText);
    return MessageDigest.isEqual(
        Base64.getEncoder().encode(hmac), signature.getBytes(StandardCharsets.UTF_8));
  }
}
