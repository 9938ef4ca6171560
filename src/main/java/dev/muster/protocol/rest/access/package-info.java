/** REST endpoints for access control. */
@NullMarked
package dev.muster.protocol.rest.access;

import org.jspecify.annotations.NullMarked;
