/** Submits the transactions that other packages plan, and repeats them after a conflict. */
@NullMarked
package dev.muster.config.write;

import org.jspecify.annotations.NullMarked;
