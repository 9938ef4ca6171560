/**
 * Synchronizers: locks, elections and semaphores. All three grant permits in order of arrival, and
 * differ only in the number of permits.
 */
@NullMarked
package dev.muster.coordination.sync;

import org.jspecify.annotations.NullMarked;
