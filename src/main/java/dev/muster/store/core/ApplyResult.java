package dev.muster.store.core;

import java.util.List;

/**
 * The result of applying one log entry.
 *
 * @param verdict unless it is {@code APPLIED}, the lists are empty
 * @param replies the reply to each command, in order
 * @param states the state right after each command
 * @param events the changes to nodes, in order
 */
public record ApplyResult(
    State state,
    Proposer.Verdict verdict,
    List<Reply> replies,
    List<State> states,
    List<Event> events) {

  /** Returns whether a large {@link Change.Drop} has deleted nodes without an event for each. */
  public boolean omitsEvents() {
    for (Event event : events) {
      if (event.type() == Event.Type.DELETED && !event.node().children().isEmpty()) {
        return true;
      }
    }
    return false;
  }
}
