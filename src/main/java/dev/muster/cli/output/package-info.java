/** Prints results, notes and errors for people and for scripts. */
@NullMarked
package dev.muster.cli.output;

import org.jspecify.annotations.NullMarked;
