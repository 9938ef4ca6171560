/** The stored form of canary rollouts, and the selection of the clients that they target. */
@NullMarked
package dev.muster.config.rollout;

import org.jspecify.annotations.NullMarked;
