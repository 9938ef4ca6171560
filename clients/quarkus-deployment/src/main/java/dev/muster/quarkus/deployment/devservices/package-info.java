/** Runs a temporary server for dev mode and tests, as a local process. */
@NullMarked
package dev.muster.quarkus.deployment.devservices;

import org.jspecify.annotations.NullMarked;
