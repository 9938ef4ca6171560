/** A bridge's clients for the catalog and the KV store of a Consul cluster. */
@NullMarked
package dev.muster.bridge.consul;

import org.jspecify.annotations.NullMarked;
