/** The REST endpoint for promotion between namespaces. */
@NullMarked
package dev.muster.protocol.rest.config.promotion;

import org.jspecify.annotations.NullMarked;
