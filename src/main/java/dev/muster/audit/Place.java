package dev.muster.audit;

import java.util.Comparator;

/** The position of a record among those of all nodes, ordered by time. */
public record Place(long atMillis, String node, long number) implements Comparable<Place> {
  private static final Comparator<Place> ORDER =
      Comparator.comparingLong(Place::atMillis)
          .thenComparing(Place::node)
          .thenComparingLong(Place::number);

  @Override
  public int compareTo(Place other) {
    return ORDER.compare(this, other);
  }
}
