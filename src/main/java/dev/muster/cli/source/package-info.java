/** The commands for Git sources. */
@NullMarked
package dev.muster.cli.source;

import org.jspecify.annotations.NullMarked;
