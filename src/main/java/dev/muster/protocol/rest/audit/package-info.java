/** REST endpoints for the audit log. */
@NullMarked
package dev.muster.protocol.rest.audit;

import org.jspecify.annotations.NullMarked;
