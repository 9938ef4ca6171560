/** Reads the effective configuration on behalf of a program. */
@NullMarked
package dev.muster.cli.reader;

import org.jspecify.annotations.NullMarked;
