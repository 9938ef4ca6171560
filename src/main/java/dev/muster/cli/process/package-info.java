/** Starts, signals and ends the programs that a command wraps. */
@NullMarked
package dev.muster.cli.process;

import org.jspecify.annotations.NullMarked;
