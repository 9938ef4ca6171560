/** Releases and their retention. */
@NullMarked
package dev.muster.config.history;

import org.jspecify.annotations.NullMarked;
