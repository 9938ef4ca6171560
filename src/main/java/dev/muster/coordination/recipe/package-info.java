/**
 * The coordination primitives that do not grant permits: counters, queues, groups and double
 * barriers.
 */
@NullMarked
package dev.muster.coordination.recipe;

import org.jspecify.annotations.NullMarked;
