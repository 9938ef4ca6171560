/** The commands that manage named contexts. */
@NullMarked
package dev.muster.cli.context;

import org.jspecify.annotations.NullMarked;
