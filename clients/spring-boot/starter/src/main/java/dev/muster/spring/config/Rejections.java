package dev.muster.spring.config;

import dev.muster.client.ConfigRejectedException;
import java.util.stream.Collectors;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

/** Describes failures for delivery reports, which must not disclose values. */
final class Rejections {
  private static final Log LOG = LogFactory.getLog(Rejections.class);

  /** Spring Cloud names the key only in this message. */
  private static final String UNDECRYPTABLE = "Cannot decrypt: key=";

  private Rejections() {}

  /** Returns the rejection for a failure. Its reason omits the failure's message. */
  static ConfigRejectedException of(String subject, Throwable cause) {
    LOG.debug("The cause of the rejection", cause);
    var rejection = new ConfigRejectedException(subject + describe(cause));
    rejection.initCause(cause);
    return rejection;
  }

  /** Writes the cause of a rejection to the application's own log, unless it may quote a secret. */
  static void logCause(ConfigRejectedException rejection, SecretWords secrets) {
    Throwable cause = NestedExceptionUtils.getRootCause(rejection);
    if (cause == null) {
      return;
    }
    LOG.warn(
        secrets.mayBeQuotedIn(String.valueOf(cause.getMessage()))
            ? "The cause of the rejection may quote a secret. To see it, set this logger to DEBUG"
            : "The cause of the rejection: " + cause);
  }

  /** Names the invalid keys if binding failed, and otherwise the bean and the exception's class. */
  static String describe(Throwable failure) {
    String problem = NestedExceptionUtils.getMostSpecificCause(failure).getClass().getSimpleName();
    String description = problem;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof BindValidationException invalid) {
        return invalid.getValidationErrors().getAllErrors().stream()
            .map(Rejections::describe)
            .sorted()
            .collect(Collectors.joining(", "));
      } else if (cause.getMessage() != null && cause.getMessage().startsWith(UNDECRYPTABLE)) {
        return undecryptable(cause.getMessage().substring(UNDECRYPTABLE.length()));
      } else if (cause instanceof BindException binding) {
        description =
            binding.getName()
                + " is not a valid "
                + binding.getTarget().getBoxedType().toClass().getSimpleName();
      } else if (cause instanceof BeanCreationException creation
          && creation.getBeanName() != null) {
        description = "the bean " + creation.getBeanName() + " failed with " + problem;
      }
    }
    return description;
  }

  static String undecryptable(String key) {
    return key + " is encrypted, and the application cannot decrypt it";
  }

  /** Names the constraint instead of using its message, which may quote the value. */
  private static String describe(ObjectError error) {
    String field =
        error instanceof FieldError invalid
            ? "." + DataObjectPropertyName.toDashedForm(invalid.getField())
            : "";
    return error.getObjectName() + field + " violates " + error.getCode();
  }
}
