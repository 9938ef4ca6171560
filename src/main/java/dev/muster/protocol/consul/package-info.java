/** Consul's HTTP API. Each subpackage serves one group of endpoints. */
@NullMarked
package dev.muster.protocol.consul;

import org.jspecify.annotations.NullMarked;
