/**
 * Muster as a MicroProfile Config source. The only type meant for applications is {@link
 * dev.muster.quarkus.config.ConfigChangeEvent}.
 */
@NullMarked
package dev.muster.quarkus.config;

import org.jspecify.annotations.NullMarked;
