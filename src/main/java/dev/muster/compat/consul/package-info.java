/**
 * Consul's data model: {@code kv} maps it to configuration items, and {@code agent} to instances.
 * This package reads JSON and durations by the rules of Go.
 */
@NullMarked
package dev.muster.compat.consul;

import org.jspecify.annotations.NullMarked;
