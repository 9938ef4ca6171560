/** Follows another server's keys one way, without overwriting edits that were made on Muster. */
@NullMarked
package dev.muster.config.source.follow;

import org.jspecify.annotations.NullMarked;
