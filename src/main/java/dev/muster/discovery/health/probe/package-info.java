/** HTTP, TCP and gRPC health probes, built on the Vert.x clients. */
@NullMarked
package dev.muster.discovery.health.probe;

import org.jspecify.annotations.NullMarked;
