/** REST endpoints for namespaces. */
@NullMarked
package dev.muster.protocol.rest.namespace;

import org.jspecify.annotations.NullMarked;
