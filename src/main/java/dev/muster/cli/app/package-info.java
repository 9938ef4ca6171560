/** The commands for applications and their restarts. */
@NullMarked
package dev.muster.cli.app;

import org.jspecify.annotations.NullMarked;
