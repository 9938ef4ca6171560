/** Reads and protects local files in the same way on Linux, macOS and Windows. */
@NullMarked
package dev.muster.file;

import org.jspecify.annotations.NullMarked;
