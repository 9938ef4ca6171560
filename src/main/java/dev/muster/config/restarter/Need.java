package dev.muster.config.restarter;

import dev.muster.config.restart.Target;
import dev.muster.config.rollout.ChangeRollout;
import org.jspecify.annotations.Nullable;

/**
 * A process's need for a restart.
 *
 * @param isProven whether the content has run before, or has passed a canary
 * @param judgesRequests false if the change's author has declined that signal
 * @param rollout the one in which the successor needs a seat, or null
 * @param hold what the change itself must wait for, or null
 */
record Need(
    Target target,
    boolean isProven,
    boolean judgesRequests,
    @Nullable ChangeRollout rollout,
    @Nullable Status hold) {}
