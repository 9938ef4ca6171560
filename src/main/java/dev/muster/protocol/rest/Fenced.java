package dev.muster.protocol.rest;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A write that may carry fences; see {@link Fencing}. Where a request carries one that the
 * operation would not look at, it is refused rather than done without.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Fenced {}
// LEGACY
