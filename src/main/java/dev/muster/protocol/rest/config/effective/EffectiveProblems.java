package dev.muster.protocol.rest.config.effective;

import dev.muster.config.effective.EffectiveException;
import dev.muster.core.State;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;

/** This door's table: why there is no effective configuration, in the words of HTTP. */
final class EffectiveProblems {
  private EffectiveProblems() {}

  static ServiceException of(EffectiveException refused, State state) {
    ServiceException problem = new ServiceException(code(refused), refused.detail()).at(state);
    refused.facts().forEach(problem::with);
    return problem;
  }

  static ErrorCode code(EffectiveException refused) {
    return switch (refused.reason()) {
      case REFERENCE_CYCLE -> ErrorCode.REFERENCE_CYCLE;
      case UNKNOWN_INCLUDE -> ErrorCode.UNKNOWN_INCLUDE;
      case UNREADABLE_LAYER -> ErrorCode.UNREADABLE_LAYER;
      case TOO_LARGE -> ErrorCode.EFFECTIVE_TOO_LARGE;
    };
  }
}
