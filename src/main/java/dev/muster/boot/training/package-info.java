/** The training run that creates the JVM's startup cache. */
@NullMarked
package dev.muster.boot.training;

import org.jspecify.annotations.NullMarked;
