/**
 * Follows the configuration of the server that Muster replaces, here called the old server. Each of
 * its keys becomes an item. Changes flow only towards Muster, and never overwrite an edit made
 * there.
 *
 * <p>On the leader, {@code FollowJob} polls with one {@code Follower} per bridge. If either side
 * has changed, the follower runs a <em>sync</em>: it reads all keys, lets {@code FollowPlan} select
 * the changes, and publishes or proposes them. {@code FollowRecord} is its stored state.
 *
 * <p>Another product is read through {@code ServerKeys} and planned by {@code ServerPlan}. Another
 * region has {@code RegionKeys} and {@code RegionPlan}, and {@code RegionSync} delivers its
 * changes.
 */
@NullMarked
package dev.muster.bridge.follow;

import org.jspecify.annotations.NullMarked;
