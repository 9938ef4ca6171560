/** Follows a change through its review, its rollout, its adoption and its bake time. */
@NullMarked
package dev.muster.cli.wait;

import org.jspecify.annotations.NullMarked;
