/** Finds the running processes that a change would break, before it is written. */
@NullMarked
package dev.muster.config.check;

import org.jspecify.annotations.NullMarked;
