package dev.muster.service.config;

import dev.muster.config.Outcome;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import java.util.Locale;

/** Converts the outcomes of configuration writes to results and errors. */
public final class Outcomes {
  private Outcomes() {}

  /** Returns a successful write, or throws its rejection. */
  public static Outcome.Written written(Outcome outcome) {
    return (Outcome.Written) accepted(outcome);
  }

  /** Returns a value with the revision, version and effect of the write that produced it. */
  public static <T> Versioned<T> versioned(Outcome.Written written, T value) {
    return Versioned.at(written.revision(), value)
        .withVersion(written.stat().modifiedRevision())
        .createdIf(written.effect() == Outcome.Effect.CREATED);
  }

  /** Returns {@code created}, {@code replaced} or {@code unchanged}. */
  public static String result(Outcome.Written written) {
    return written.effect().name().toLowerCase(Locale.ROOT);
  }

  /** Returns a successful deletion, or throws its rejection. */
  public static Versioned<Deleted> deleted(Outcome outcome, String name) {
    return Deleted.at(((Outcome.Deleted) accepted(outcome)).revision(), name);
  }

  /** Returns the outcome, or throws it if it is a rejection. */
  public static Outcome accepted(Outcome outcome) {
    if (outcome instanceof Outcome.Refused refused) {
      throw error(refused);
    }
    return outcome;
  }

  public static MusterException error(Outcome.Refused refused) {
    MusterException problem = new MusterException(code(refused.reason()), refused.detail());
    refused.facts().forEach(problem::with);
    return refused.actual() < 0 ? problem : problem.with("actual", refused.actual());
  }

  /** Returns the error for one item of several. */
  public static MusterException error(Outcome.Refused refused, String item) {
    return error(
            new Outcome.Refused(
                refused.reason(),
                item + ": " + refused.detail(),
                refused.actual(),
                refused.facts()))
        .with("item", item);
  }

  private static ErrorCode code(Outcome.Reason reason) {
    return switch (reason) {
      case UNKNOWN_NAMESPACE -> ErrorCode.UNKNOWN_NAMESPACE;
      case UNKNOWN_ITEM -> ErrorCode.UNKNOWN_ITEM;
      case UNKNOWN_RELEASE -> ErrorCode.UNKNOWN_RELEASE;
      case UNKNOWN_SCHEMA -> ErrorCode.UNKNOWN_SCHEMA;
      case UNKNOWN_ROLLOUT -> ErrorCode.UNKNOWN_ROLLOUT;
      case ROLLOUT_UNDER_WAY -> ErrorCode.ROLLOUT_UNDER_WAY;
      case REVIEW_NEEDED -> ErrorCode.REVIEW_NEEDED;
      case FROZEN -> ErrorCode.FROZEN;
      case UNKNOWN_REQUEST -> ErrorCode.UNKNOWN_CHANGE_REQUEST;
      case REQUEST_ENDED -> ErrorCode.CHANGE_REQUEST_ENDED;
      case REQUEST_CHANGED -> ErrorCode.CHANGE_REQUEST_CHANGED;
      case OWN_REQUEST -> ErrorCode.OWN_CHANGE_REQUEST;
      case BASE_MOVED -> ErrorCode.BASE_MOVED;
      case UNKNOWN_PROPERTY -> ErrorCode.UNKNOWN_PROPERTY;
      case INVALID_CONTENT -> ErrorCode.INVALID_CONTENT;
      case SCHEMA_VIOLATION -> ErrorCode.SCHEMA_VIOLATION;
      case INVALID_SCHEMA -> ErrorCode.INVALID_SCHEMA;
      case ITEMS_VIOLATE_SCHEMA -> ErrorCode.ITEMS_VIOLATE_SCHEMA;
      case INVALID_PATCH -> ErrorCode.INVALID_JSON;
      case UNSUPPORTED_FORMAT -> ErrorCode.UNSUPPORTED_FORMAT;
      case INAPPLICABLE_CHANGE -> ErrorCode.INAPPLICABLE_CHANGE;
      case ALREADY_EXISTS -> ErrorCode.ALREADY_EXISTS;
      case REVISION_CONFLICT -> ErrorCode.REVISION_CONFLICT;
      case NAMESPACE_NOT_EMPTY -> ErrorCode.NAMESPACE_NOT_EMPTY;
      case NAMESPACE_NOT_GONE -> ErrorCode.NAMESPACE_NOT_GONE;
      case SUBTREE_TOO_LARGE -> ErrorCode.SUBTREE_TOO_LARGE;
      case DATA_BUDGET -> ErrorCode.DATA_BUDGET_EXCEEDED;
      case NAMESPACE_FULL -> ErrorCode.NAMESPACE_FULL;
      case CONTENTION -> ErrorCode.CONTENTION;
    };
  }
}
