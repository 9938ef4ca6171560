package dev.muster.protocol.nacos;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.function.Predicate;

/** Maps errors to the codes that Nacos clients act on. */
final class NacosErrors {
  static final int FORBIDDEN = 403;
  private static final int CONFIG_NOT_FOUND = 300;
  private static final int TOO_MANY_PATTERNS = 50_310;
  private static final int TOO_MANY_MATCHES = 50_311;

  private NacosErrors() {}

  static Predicate<Throwable> is(ErrorCode code) {
    return failure -> failure instanceof MusterException error && error.code() == code;
  }

  /** Like {@link #is}, but also matches a missing namespace, which Nacos treats as an empty one. */
  static Predicate<Throwable> isAbsent(ErrorCode code) {
    return is(code).or(is(ErrorCode.UNKNOWN_NAMESPACE));
  }

  /** Returns the HTTP status. Clients log in again after a 403, but not after a 401. */
  static int status(MusterException error) {
    return error.status() == 401 ? FORBIDDEN : error.status();
  }

  static int grpcCode(MusterException error) {
    return switch (String.valueOf(error.member("limit"))) {
      case FuzzyPattern.PATTERNS_LIMIT -> TOO_MANY_PATTERNS;
      case FuzzyPattern.KEYS_LIMIT -> TOO_MANY_MATCHES;
      default -> error.code() == ErrorCode.UNKNOWN_ITEM ? CONFIG_NOT_FOUND : status(error);
    };
  }

  /** Returns the {@code code} of a response of the v2 and v3 HTTP APIs. */
  static int envelopeCode(MusterException error) {
    return switch (status(error)) {
      case FORBIDDEN -> 10_001;
      case 400, 413, 422 -> 20_002;
      case 404 -> error.code() == ErrorCode.UNKNOWN_INSTANCE ? 21_003 : 20_004;
      case 409, 412 -> 20_005;
      default -> 30_000;
    };
  }
}
