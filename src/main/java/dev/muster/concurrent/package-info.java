/** Creates all of Muster's threads, and runs its periodic jobs. */
@NullMarked
package dev.muster.concurrent;

import org.jspecify.annotations.NullMarked;
