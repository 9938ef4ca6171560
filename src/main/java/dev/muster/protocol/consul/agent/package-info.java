/** Stands in for the Consul agent on each client host, and registers services and checks. */
@NullMarked
package dev.muster.protocol.consul.agent;

import org.jspecify.annotations.NullMarked;
