/** The REST resources of webhooks. */
@NullMarked
package dev.muster.protocol.rest.notification;

import org.jspecify.annotations.NullMarked;
