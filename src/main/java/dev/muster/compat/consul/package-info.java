/** Go's conventions for JSON and durations, which Consul's wire format follows. */
@NullMarked
package dev.muster.compat.consul;

import org.jspecify.annotations.NullMarked;
