/** The commands that set up, run, check, back up and restore a cluster. */
@NullMarked
package dev.muster.cli.cluster;

import org.jspecify.annotations.NullMarked;
