/**
 * The Spring Boot starter. Its API is its settings and the beans of Spring's and the client's
 * types.
 */
@NullMarked
package dev.muster.spring;

import org.jspecify.annotations.NullMarked;
