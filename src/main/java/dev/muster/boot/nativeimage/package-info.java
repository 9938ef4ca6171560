/** Configures the native executable at build time and starts it (docs/tutorial/native.md). */
@NullMarked
package dev.muster.boot.nativeimage;

import org.jspecify.annotations.NullMarked;
