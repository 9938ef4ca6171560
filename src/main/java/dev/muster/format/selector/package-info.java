/** Label selectors, which choose both service instances and the clients of a rollout. */
@NullMarked
package dev.muster.format.selector;

import org.jspecify.annotations.NullMarked;
