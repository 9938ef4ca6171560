/** A bridge's client for a Consul cluster. */
@NullMarked
package dev.muster.bridge.consul;

import org.jspecify.annotations.NullMarked;
