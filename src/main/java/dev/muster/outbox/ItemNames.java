package dev.muster.outbox;

import java.util.List;

/** The items of an event, of which only the first are named so that the event stays small. */
public record ItemNames(List<String> all) {
  public static final int LISTED_MAX = 50;
  public static final int LISTED_LENGTH_MAX = 4_096;
  private static final int SUMMARIZED_MAX = 3;

  public List<String> listed() {
    int count = 0;
    int length = 0;
    for (String name : all) {
      length += name.length();
      if (count == LISTED_MAX || length > LISTED_LENGTH_MAX) {
        break;
      }
      count++;
    }
    return all.subList(0, count);
  }

  /** Returns a phrase such as "a, b, c and 7 more". */
  public String summary() {
    int more = all.size() - SUMMARIZED_MAX;
    return more <= 0
        ? String.join(", ", all)
        : String.join(", ", all.subList(0, SUMMARIZED_MAX)) + " and " + more + " more";
  }
}
