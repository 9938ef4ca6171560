/** The replicated member list, the rules for changing it, and forwarding changes to the leader. */
@NullMarked
package dev.muster.store.raft.membership;

import org.jspecify.annotations.NullMarked;
