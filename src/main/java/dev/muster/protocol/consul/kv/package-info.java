/** Consul's KV, transaction, session and event endpoints. */
@NullMarked
package dev.muster.protocol.consul.kv;

import org.jspecify.annotations.NullMarked;
