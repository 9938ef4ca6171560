/** The REST endpoint for search across namespaces. */
@NullMarked
package dev.muster.protocol.rest.search;

import org.jspecify.annotations.NullMarked;
