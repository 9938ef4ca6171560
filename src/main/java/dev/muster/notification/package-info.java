/** Webhooks, the events that they report, and their replicated delivery queues. */
@NullMarked
package dev.muster.notification;

import org.jspecify.annotations.NullMarked;
