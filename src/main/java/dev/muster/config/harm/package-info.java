/** The harms that a change can do, and the error that refuses it. */
@NullMarked
package dev.muster.config.harm;

import org.jspecify.annotations.NullMarked;
