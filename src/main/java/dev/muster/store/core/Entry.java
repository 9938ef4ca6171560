package dev.muster.store.core;

import java.util.List;

/**
 * A log entry: a batch of commands from one node.
 *
 * @param timeMillis the leader's steady clock; see {@link Timeline}
 * @param proposer the name of the proposing node
 * @param incarnation increases each time the proposer restarts
 * @param sequence numbers the incarnation's entries from 1, so that duplicates are applied once
 * @param commands empty for a read barrier
 */
public record Entry(
    long timeMillis, String proposer, long incarnation, long sequence, List<Command> commands) {
  public Entry {
    commands = List.copyOf(commands);
  }
}
