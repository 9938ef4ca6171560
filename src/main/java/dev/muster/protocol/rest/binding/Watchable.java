package dev.muster.protocol.rest.binding;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lets a batch poll watch a GET endpoint. The annotated method is in the same resource, and returns
 * the endpoint's {@code Read<byte[]>} of JSON. Its parameters are those of the endpoint with the
 * same names.
 *
 * <p>The read is reused for all callers, so it may depend only on those parameters and on the kind
 * of the {@code Prefer} header: absent, present, or with {@code return=minimal}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Watchable {
  /** The name of the endpoint's method. */
  String value();
}
