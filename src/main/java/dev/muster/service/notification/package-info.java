/** Manages webhooks, and finds the events that they report. */
@NullMarked
package dev.muster.service.notification;

import org.jspecify.annotations.NullMarked;
