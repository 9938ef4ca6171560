/** Lease expiry on the leader, and the mass-failure protection of services and zones. */
@NullMarked
package dev.muster.discovery.protection;

import org.jspecify.annotations.NullMarked;
