/** How the API describes the plan of a rollout. */
@NullMarked
package dev.muster.service.config.rollout.plan;

import org.jspecify.annotations.NullMarked;
