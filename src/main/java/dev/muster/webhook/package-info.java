/** Stores webhooks and delivers the events in their outboxes. */
@NullMarked
package dev.muster.webhook;

import org.jspecify.annotations.NullMarked;
