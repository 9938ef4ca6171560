/** Messages and requests between members, outside the Raft protocol. */
@NullMarked
package dev.muster.store.raft.peer;

import org.jspecify.annotations.NullMarked;
