package dev.muster.config.traffic;

/**
 * The requests that a process has served between two moments, with one configuration. All times are
 * those of the cluster clock.
 *
 * @param startedMillis when the process started; the same in all intervals of one run
 * @param appliedMillis when it applied this configuration, or else started; the same in all
 *     intervals until the next change
 */
public record Interval(
    long startedMillis, long appliedMillis, long fromMillis, long toMillis, RequestCounts counts) {}
