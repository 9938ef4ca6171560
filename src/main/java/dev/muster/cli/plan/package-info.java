/** The options and the output that all commands share which change items. */
@NullMarked
package dev.muster.cli.plan;

import org.jspecify.annotations.NullMarked;
