/** A bridge's client for a Consul cluster. */
@NullMarked
package dev.muster.protocol.consul.bridge;

import org.jspecify.annotations.NullMarked;
