/** Canary rollouts. */
@NullMarked
package dev.muster.config.rollout;

import org.jspecify.annotations.NullMarked;
