/** The events that writes report, and each webhook's replicated queue of them. */
@NullMarked
package dev.muster.outbox;

import org.jspecify.annotations.NullMarked;
