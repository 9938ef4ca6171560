/**
 * The definitions of active health checks, their JSON form, and the addresses that they may reach.
 */
@NullMarked
package dev.muster.discovery.health.check;

import org.jspecify.annotations.NullMarked;
