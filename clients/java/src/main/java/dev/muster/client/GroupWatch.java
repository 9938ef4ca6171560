package dev.muster.client;

/** A watch on a group that keeps the last known members during an outage. Thread-safe. */
public interface GroupWatch extends Subscription {
  /** Returns the latest members from memory. The group is empty and stale until first loaded. */
  Group group();
}
