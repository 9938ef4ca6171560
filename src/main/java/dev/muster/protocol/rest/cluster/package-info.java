/** REST endpoints for the cluster. */
@NullMarked
package dev.muster.protocol.rest.cluster;

import org.jspecify.annotations.NullMarked;
