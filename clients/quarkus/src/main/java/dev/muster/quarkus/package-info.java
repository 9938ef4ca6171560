/** The connections to Muster that the config source and the Stork providers share. */
@NullMarked
package dev.muster.quarkus;

import org.jspecify.annotations.NullMarked;
