/** Emulates the Consul agent of each client host, and registers services and checks. */
@NullMarked
package dev.muster.protocol.consul.agent;

import org.jspecify.annotations.NullMarked;
