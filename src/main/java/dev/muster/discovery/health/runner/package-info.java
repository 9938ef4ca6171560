/** Assigns active checks to nodes, schedules their probes and records the results. */
@NullMarked
package dev.muster.discovery.health.runner;

import org.jspecify.annotations.NullMarked;
