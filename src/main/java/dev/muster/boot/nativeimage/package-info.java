/** Configures the native executable at build time and starts it (docs/tutorial/installation.md). */
@NullMarked
package dev.muster.boot.nativeimage;

import org.jspecify.annotations.NullMarked;
