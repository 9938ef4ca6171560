/**
 * The replicated store on jgroups-raft. Only this package tree and the protocol overrides in {@code
 * org.jgroups.protocols.raft} import JGroups.
 */
@NullMarked
package dev.muster.store.raft;

import org.jspecify.annotations.NullMarked;
