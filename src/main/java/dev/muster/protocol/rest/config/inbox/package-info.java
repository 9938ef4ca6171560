/** The REST endpoint for the review inbox. */
@NullMarked
package dev.muster.protocol.rest.config.inbox;

import org.jspecify.annotations.NullMarked;
