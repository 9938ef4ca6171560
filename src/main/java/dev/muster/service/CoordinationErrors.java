package dev.muster.service;

import dev.muster.audit.InvalidActException;
import dev.muster.coordination.CoordinationException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Maps coordination exceptions to error codes. */
final class CoordinationErrors {
  private CoordinationErrors() {}

  /** Returns null for any other exception. */
  static @Nullable ServiceException of(Throwable error) {
    if (error instanceof InvalidActException act) {
      return new ServiceException(ErrorCode.INVALID_PARAMETER, String.valueOf(act.getMessage()))
          .with("parameter", act.field());
    }
    if (!(error instanceof CoordinationException refused)) {
      return null;
    }
    ServiceException problem =
        new ServiceException(code(refused.reason()), String.valueOf(refused.getMessage()));
    for (Map.Entry<String, Object> member : refused.members().entrySet()) {
      problem = problem.with(member.getKey(), member.getValue());
    }
    return problem;
  }

  private static ErrorCode code(CoordinationException.Reason reason) {
    return switch (reason) {
      case UNKNOWN_NAMESPACE -> ErrorCode.UNKNOWN_NAMESPACE;
      case INVALID_NAME -> ErrorCode.INVALID_NAME;
      case UNKNOWN_SEMAPHORE -> ErrorCode.UNKNOWN_SEMAPHORE;
      case INVALID_PERMITS -> ErrorCode.INVALID_PERMITS;
      case INVALID_TEXT -> ErrorCode.INVALID_FIELD;
      case NOT_ACQUIRED -> ErrorCode.NOT_ACQUIRED;
      case NOT_HELD -> ErrorCode.NOT_HELD;
      case STALE_TOKEN -> ErrorCode.STALE_TOKEN;
      case CLAIM_DIFFERS -> ErrorCode.CLAIM_DIFFERS;
      case TOO_MANY_CONTENDERS -> ErrorCode.TOO_MANY_CONTENDERS;
      case IN_USE -> ErrorCode.IN_USE;
      case REVISION_CONFLICT -> ErrorCode.REVISION_CONFLICT;
      case ALREADY_EXISTS -> ErrorCode.ALREADY_EXISTS;
      case COUNTER_OVERFLOW -> ErrorCode.COUNTER_OVERFLOW;
      case UNKNOWN_MEMBER -> ErrorCode.UNKNOWN_MEMBER;
      case MEMBER_TAKEN -> ErrorCode.MEMBER_TAKEN;
      case TOO_MANY_MEMBERS -> ErrorCode.TOO_MANY_MEMBERS;
      case INVALID_MEMBERS -> ErrorCode.INVALID_MEMBERS;
      case MEMBERS_DIFFER -> ErrorCode.MEMBERS_DIFFER;
      case QUEUE_EMPTY -> ErrorCode.QUEUE_EMPTY;
      case QUEUE_FULL -> ErrorCode.QUEUE_FULL;
    };
  }
}
