/**
 * Tracks in each node's memory which clients watch what, and which revisions they hold.
 *
 * <p>A <em>subscriber</em> watches a service. Its entry outlives its requests, because a drain must
 * wait until every subscriber has confirmed the change. A <em>listener</em> watches configuration,
 * and is tracked per request for listings and for choosing canary clients. {@link
 * SubscriptionRegistry} holds both for one node, and {@link ClusterSubscriptions} queries all
 * nodes.
 */
@org.jspecify.annotations.NullMarked
package dev.muster.subscription;
