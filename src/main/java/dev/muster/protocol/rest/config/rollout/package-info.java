/** REST endpoints for canary rollouts. */
@NullMarked
package dev.muster.protocol.rest.config.rollout;

import org.jspecify.annotations.NullMarked;
