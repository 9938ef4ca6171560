/** The native REST API at {@code /api/v1}. Resources run on the event loop and must not block. */
@NullMarked
package dev.muster.protocol.rest;

import org.jspecify.annotations.NullMarked;
