/**
 * Tracks in each node's memory which clients watch what, and which revisions they hold.
 *
 * <p>A node has one {@link ClientTable} of {@link Client}s, which last across requests. A client
 * has a {@link ClientWatch} for each thing that it watches or reads, in one of several {@link
 * Role}s. A <em>subscriber</em> watches a service, and a drain waits until it has confirmed the
 * change. A <em>listener</em> watches configuration. The lists of clients, listeners, subscribers
 * and consumers, presence and drains are all queries of that table. {@link SubscriptionRegistry} is
 * the interface to one node's table, and {@link ClusterSubscriptions} queries all nodes.
 */
@org.jspecify.annotations.NullMarked
package dev.muster.subscription;
