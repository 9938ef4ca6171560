/** Locks, elections, queues and other coordination services. */
@NullMarked
package dev.muster.service.coordination;

import org.jspecify.annotations.NullMarked;
