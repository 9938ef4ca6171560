package dev.muster.subscription;

import java.util.List;

/** The reason for which a client has a watch. Each role has its own limit on a node. */
enum Role {
  /** The client polls or streams configuration. See {@link Listener}. */
  LISTENER,
  /** The client polls or streams a service, and confirms revisions. See {@link Subscriber}. */
  SUBSCRIBER,
  /** Another product's client reads without confirming revisions. See {@link Reader}. */
  READER,
  /** The client keeps instances that it will not confirm. See {@link InstanceCache}. */
  CACHE,
  /** The client has fetched instances with a plain REST request. It is only a consumer. */
  LOOKUP;

  /** The roles that the list of clients shows. */
  static final List<Role> LISTED = List.of(LISTENER, SUBSCRIBER, READER);

  /** Returns whether such a watch stands for a caller of a service, and is indexed by it. */
  boolean isCaller() {
    return this == SUBSCRIBER || this == CACHE || this == LOOKUP;
  }

  /** Returns whether such a watch is charged to the memory budget, besides being counted. */
  boolean isCharged() {
    return this == LISTENER || this == SUBSCRIBER;
  }
}
