/**
 * Judges changes by the processes that run them. Each round, the leader reads the {@code Evidence}
 * from the state, adds what it has observed over time ({@code Findings}), lets the {@code Verdict}
 * judge each failure, and carries out the {@code Decision}: for a canary in {@code
 * RolloutProgress}, and for a published change in {@code BakeProgress}.
 */
@NullMarked
package dev.muster.config.controller;

import org.jspecify.annotations.NullMarked;
