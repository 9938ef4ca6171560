/** Shared with the deployment module. Not part of the API. */
@NullMarked
package dev.muster.quarkus.internal;

import org.jspecify.annotations.NullMarked;
