/**
 * Presents instances as Consul's nodes, services and checks, and serves the catalog and health
 * queries.
 */
@NullMarked
package dev.muster.protocol.consul.catalog;

import org.jspecify.annotations.NullMarked;
