package dev.muster.service;

import dev.muster.access.AccessException;
import dev.muster.access.TooManySignInsException;
import dev.muster.access.Verb;
import dev.muster.config.InvalidMetadataException;
import dev.muster.config.secret.SecretException;
import dev.muster.config.transfer.TransferException;
import dev.muster.discovery.DiscoveryException;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.ledger.ContentionException;
import dev.muster.ledger.MembershipException;
import dev.muster.ledger.RefusedException;
import dev.muster.session.SessionException;
import dev.muster.tree.ReservedBranchException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Maps the exceptions of the domain packages to error codes. */
final class DomainErrors {
  private DomainErrors() {}

  /** Returns null for any other exception. */
  static @Nullable ServiceException of(Throwable error) {
    if (error instanceof RefusedException refused) {
      return Errors.of(refused.refused());
    }
    if (error instanceof ContentionException) {
      return new ServiceException(ErrorCode.CONTENTION, message(error));
    }
    if (error instanceof MembershipException rejected) {
      ErrorCode code =
          switch (rejected.reason()) {
            case INVALID -> ErrorCode.INVALID_FIELD;
            case UNKNOWN_MEMBER -> ErrorCode.UNKNOWN_CLUSTER_MEMBER;
            default -> ErrorCode.MEMBERSHIP_REJECTED;
          };
      return new ServiceException(code, message(rejected))
          .with("reason", rejected.reason().name().toLowerCase(Locale.ROOT).replace('_', '-'));
    }
    if (error instanceof SessionException session) {
      return new ServiceException(
          switch (session.reason()) {
            case NO_SESSION -> ErrorCode.UNKNOWN_SESSION;
            case WRONG_SECRET -> ErrorCode.INVALID_SECRET;
            case INVALID_OWNER -> ErrorCode.INVALID_FIELD;
          },
          message(session));
    }
    if (error instanceof AccessException access) {
      ServiceException problem = new ServiceException(code(access.reason()), message(access));
      return access.actual() < 0 ? problem : problem.with("actual", access.actual());
    }
    if (error instanceof TooManySignInsException throttled) {
      return new ServiceException(ErrorCode.TOO_MANY_SIGN_INS, message(throttled))
          .header("Retry-After", Long.toString((throttled.waitMillis() + 999) / 1_000));
    }
    ServiceException ofCoordination = CoordinationErrors.of(error);
    if (ofCoordination != null) {
      return ofCoordination;
    }
    if (error instanceof DiscoveryException discovery) {
      ServiceException problem = new ServiceException(code(discovery.reason()), message(discovery));
      if (discovery.actual() >= 0) {
        problem = problem.with("actual", discovery.actual());
      }
      return discovery.max() < 0 ? problem : problem.with("max", discovery.max());
    }
    if (error instanceof InvalidInstanceException invalid) {
      boolean name =
          switch (invalid.field()) {
            case "namespace", "service", "id" -> true;
            default -> false;
          };
      return new ServiceException(
              name ? ErrorCode.INVALID_NAME : ErrorCode.INVALID_FIELD, message(invalid))
          .with("field", invalid.field());
    }
    if (error instanceof SecretException secret) {
      return switch (secret.reason()) {
        case NO_KEY -> // another node may have it
            new ServiceException(ErrorCode.NO_MASTER_KEY, message(secret))
                .with(Errors.OUTCOME, Errors.NOT_DONE);
        case DAMAGED -> new ServiceException(ErrorCode.DAMAGED_SECRET, message(secret));
        case WITHHELD ->
            new ServiceException(ErrorCode.NOT_ALLOWED, message(secret))
                .with("verb", Verb.REVEAL.text());
      };
    }
    if (error instanceof TransferException invalid) {
      int others = invalid.problems().size() - 1;
      return new ServiceException(
              ErrorCode.INVALID_ARCHIVE,
              invalid.problems().get(0) + (others == 0 ? "" : " (and " + others + " more)"))
          .with("problems", invalid.problems());
    }
    if (error instanceof InvalidMetadataException invalid) {
      return new ServiceException(ErrorCode.INVALID_FIELD, message(invalid))
          .with("field", invalid.field());
    }
    if (error instanceof ReservedBranchException reserved) {
      return new ServiceException(ErrorCode.RESERVED_BRANCH, message(reserved))
          .with("branch", reserved.branch());
    }
    return null;
  }

  private static ErrorCode code(AccessException.Reason reason) {
    return switch (reason) {
      case INVALID_ADDRESS, INVALID_HOLDER -> ErrorCode.INVALID_FIELD;
      case INVALID_NAME -> ErrorCode.INVALID_NAME;
      case INVALID_TOKEN -> ErrorCode.INVALID_TOKEN;
      case UNKNOWN_TOKEN -> ErrorCode.UNKNOWN_TOKEN;
      case UNKNOWN_USER -> ErrorCode.UNKNOWN_USER;
      case WRONG_PASSWORD -> ErrorCode.WRONG_PASSWORD;
      case WEAK_PASSWORD -> ErrorCode.WEAK_PASSWORD;
      case UNKNOWN_ROLE -> ErrorCode.UNKNOWN_ROLE;
      case ALREADY_EXISTS -> ErrorCode.ALREADY_EXISTS;
      case REVISION_CONFLICT -> ErrorCode.REVISION_CONFLICT;
      case ROLE_IN_USE -> ErrorCode.ROLE_IN_USE;
      case BUILT_IN -> ErrorCode.BUILT_IN_ROLE;
      case TOO_MANY -> ErrorCode.TOO_MANY_TOKENS;
    };
  }

  private static ErrorCode code(DiscoveryException.Reason reason) {
    return switch (reason) {
      case UNKNOWN_NAMESPACE -> ErrorCode.UNKNOWN_NAMESPACE;
      case UNKNOWN_SERVICE -> ErrorCode.UNKNOWN_SERVICE;
      case UNKNOWN_INSTANCE -> ErrorCode.UNKNOWN_INSTANCE;
      case UNKNOWN_HOST -> ErrorCode.UNKNOWN_HOST;
      case TOO_MANY_INSTANCES -> ErrorCode.TOO_MANY_INSTANCES;
      case NO_LEASE -> ErrorCode.NO_LEASE;
      case REVISION_CONFLICT -> ErrorCode.REVISION_CONFLICT;
      case CONTENTION -> ErrorCode.CONTENTION;
    };
  }

  private static String message(Throwable error) {
    return String.valueOf(error.getMessage());
  }
}
