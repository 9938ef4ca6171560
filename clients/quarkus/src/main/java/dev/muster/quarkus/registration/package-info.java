/** Registers the application on startup, reports its readiness and drains it on shutdown. */
@NullMarked
package dev.muster.quarkus.registration;

import org.jspecify.annotations.NullMarked;
