/**
 * Consul's data model: {@code kv} maps it to configuration items, and {@code agent} to instances.
 */
@NullMarked
package dev.muster.compat.consul;

import org.jspecify.annotations.NullMarked;
