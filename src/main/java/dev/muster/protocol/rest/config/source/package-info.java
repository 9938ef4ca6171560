/** The REST resources of Git sources. */
@NullMarked
package dev.muster.protocol.rest.config.source;

import org.jspecify.annotations.NullMarked;
