package dev.muster.protocol.rest.binding;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lets a batch poll watch this GET endpoint. The method must return a {@code Uni<HttpResult>} with
 * JSON, and take the path, the query and {@code If-None-Match} only from its parameters.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Watchable {}
