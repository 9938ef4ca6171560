package dev.muster.protocol.rest.binding;

import dev.muster.service.Action;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the action to audit if a request is rejected before it reaches its service. Required on all
 * methods but GET.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Performs {
  Action value();

  /** Actions that replace {@link #value} for certain query parameters. The first match wins. */
  Variant[] unless() default {};

  /**
   * An action that applies if a parameter is set, as in {@code force} or {@code action=approve}.
   */
  @interface Variant {
    String query();

    Action action();
  }
}
