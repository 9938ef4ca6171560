/** The commands that import, compare and bridge other products' data. */
@NullMarked
package dev.muster.cli.migrate;

import org.jspecify.annotations.NullMarked;
