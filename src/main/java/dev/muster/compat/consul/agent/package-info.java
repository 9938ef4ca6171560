/**
 * Instances as Consul's nodes, services and checks. The HTTP API, DNS and sessions share this
 * model.
 */
@NullMarked
package dev.muster.compat.consul.agent;

import org.jspecify.annotations.NullMarked;
