/** Requests between cluster members that bypass the Raft log. */
@NullMarked
package dev.muster.store.replicated.peer;

import org.jspecify.annotations.NullMarked;
