/** A Quarkus application for the test of restarts. */
@NullMarked
package dev.muster.canary.ledger;

import org.jspecify.annotations.NullMarked;
