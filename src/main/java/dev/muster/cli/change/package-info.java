/** The commands for the timeline, rollbacks, change requests and rollouts. */
@NullMarked
package dev.muster.cli.change;

import org.jspecify.annotations.NullMarked;
