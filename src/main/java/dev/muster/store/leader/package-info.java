/**
 * The leader's background tasks, such as expiring sessions and TTL nodes. A task only proposes
 * commands, each fenced by its {@link dev.muster.store.leader.LeaderTerm}, so a deposed leader has
 * no effect.
 */
@NullMarked
package dev.muster.store.leader;

import org.jspecify.annotations.NullMarked;
