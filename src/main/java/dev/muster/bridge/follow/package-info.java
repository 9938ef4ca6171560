/** Follows another server's keys one way, without overwriting edits that were made on Muster. */
@NullMarked
package dev.muster.bridge.follow;

import org.jspecify.annotations.NullMarked;
