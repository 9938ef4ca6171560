/** REST endpoints for service discovery. */
@NullMarked
package dev.muster.protocol.rest.discovery;

import org.jspecify.annotations.NullMarked;
