package dev.muster.service.config.effective;

import dev.muster.config.effective.EffectiveException;
import dev.muster.core.State;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;

/** Maps merge failures to error codes. */
final class EffectiveErrors {
  private EffectiveErrors() {}

  static ServiceException of(EffectiveException failure, State state) {
    return of(failure).at(state);
  }

  static ServiceException of(EffectiveException failure) {
    ServiceException problem = new ServiceException(code(failure), failure.detail());
    failure.facts().forEach(problem::with);
    return problem;
  }

  private static ErrorCode code(EffectiveException failure) {
    return switch (failure.reason()) {
      case REFERENCE_CYCLE -> ErrorCode.REFERENCE_CYCLE;
      case UNKNOWN_INCLUDE -> ErrorCode.UNKNOWN_INCLUDE;
      case UNREADABLE_LAYER -> ErrorCode.UNREADABLE_LAYER;
      case TOO_LARGE -> ErrorCode.EFFECTIVE_TOO_LARGE;
    };
  }
}
