package dev.muster.config.restart;

import java.util.Locale;
import java.util.SortedSet;

/**
 * The content that a restart is meant to give a process.
 *
 * @param revision identifies the newest change in it. A promoted change keeps its canary's revision
 * @param revisions all revisions that deliver its changes, as a canary or published
 * @param millis when the newest change was made
 */
public record Target(Purpose purpose, long revision, SortedSet<Long> revisions, long millis) {

  /** The most urgent comes first. The names are stored. */
  public enum Purpose {
    /** Follows a halt, an abort or a rollback. */
    UNDO,
    /** Shows whether a failure ends without a change. The revisions are those of that change. */
    RETEST,
    CANARY,
    PUBLICATION;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public boolean is(Purpose other) {
    return purpose == other;
  }

  /** Returns whether its restarts bring a change to further processes. */
  public boolean spreadsChange() {
    return purpose == Purpose.CANARY || purpose == Purpose.PUBLICATION;
  }
}
