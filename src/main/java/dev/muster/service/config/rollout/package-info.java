/** Canary rollouts. */
@NullMarked
package dev.muster.service.config.rollout;

import org.jspecify.annotations.NullMarked;
