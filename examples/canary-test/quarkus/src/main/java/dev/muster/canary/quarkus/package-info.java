/** A Quarkus application for the test of canaries. */
@NullMarked
package dev.muster.canary.quarkus;

import org.jspecify.annotations.NullMarked;
