package dev.muster.config.application.process;

import dev.muster.config.ProcessNodes;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.ClusterClock;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The rules for a client of another product's protocol that has read, and done nothing else.
 *
 * <p>{@code consul kv get} and the first request of an application look the same. The read is
 * therefore recorded, but as that of a process that has ended, for which nothing waits. The client
 * becomes a running process when it watches, registers an instance, or keeps reading.
 */
final class SingleReads {
  private static final String MARK = "single-read";

  /** The attributes of such a client's record. */
  static final PSortedMap<String, String> ATTRIBUTES =
      TreePMap.singleton(ProcessNodes.ENDED, "true").plus(MARK, "true");

  /** A client that reads in this many of the reaper's rounds polls, instead of watching. */
  static final int POLLING_ROUNDS = 10;

  /** The reads of one start follow each other within this time. */
  private static final long START_MILLIS = 60_000;

  /** How long before its first read an application may register. */
  private static final long REGISTRATION_LEAD_MILLIS = 15_000;

  private SingleReads() {}

  static boolean isMarked(Node record) {
    return record.attributes().containsKey(MARK);
  }

  /** Returns whether a further read belongs to the same start as the recorded ones. */
  static boolean isRecent(Node record, ClusterClock clock) {
    return isMarked(record) && clock.ageMillis(record.stat().modifiedMillis()) < START_MILLIS;
  }

  /** Returns whether an instance ran long before a single read, which was then a script's. */
  static boolean predates(RegisteredInstance instance, ClientProcess process) {
    Long readMillis = process.singleReadMillis();
    return readMillis != null && instance.createdMillis() < readMillis - REGISTRATION_LEAD_MILLIS;
  }
}
