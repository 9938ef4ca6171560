/** The interface through which domains and services read, write and watch the replicated state. */
@NullMarked
package dev.muster.store.replicated;

import org.jspecify.annotations.NullMarked;
