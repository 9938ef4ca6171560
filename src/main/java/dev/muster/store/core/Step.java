package dev.muster.store.core;

import java.util.List;

/**
 * One position of the log, applied.
 *
 * @param verdict what became of the entry; unless it is {@code APPLIED}, there are no replies and
 *     no events
 * @param replies one for each command, in order
 * @param states one for each command: how things were right after it
 * @param events in the order in which they happened, by revision
 */
public record Step(
    State state,
    Proposer.Verdict verdict,
    List<Reply> replies,
    List<State> states,
    List<Event> events) {}
