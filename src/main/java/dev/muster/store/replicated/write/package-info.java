/** Optimistic writes: decide on one state, submit with guards, and retry on conflict. */
@NullMarked
package dev.muster.store.replicated.write;

import org.jspecify.annotations.NullMarked;
