/** Keeps the members' copies of the cluster's clock in agreement. */
@NullMarked
package dev.muster.store.replicated.clock;

import org.jspecify.annotations.NullMarked;
