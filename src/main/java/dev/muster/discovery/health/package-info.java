/** Writes health results to the status of instances, and applies flap damping. */
@NullMarked
package dev.muster.discovery.health;

import org.jspecify.annotations.NullMarked;
