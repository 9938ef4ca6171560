package dev.muster.config.restart;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What the leader must remember of a rolling update, because the runs do not show it.
 *
 * @param size the number of processes that should serve
 * @param goal what the latest permits were granted for; null while nothing is to be restarted
 * @param permits the open ones and the pending exits, oldest first
 * @param credited the successors that have ended an exit, and so must not end another
 * @param broken the running processes that have started with a change and failed with it
 * @param passedRevision the {@link Target#revision} with which a process has last passed, or 0
 */
public record Update(
    int size,
    @Nullable Goal goal,
    List<Permit> permits,
    List<String> credited,
    List<String> broken,
    long passedRevision) {

  /**
   * The content that exits are granted for.
   *
   * @param values a digest of each of its items, which a comment or a publication does not change
   * @param judgesRequests false if the change's author has declined that signal
   */
  public record Goal(Target target, SortedMap<String, String> values, boolean judgesRequests) {}

  /** Returns the state of an application that is taken as it is. */
  public static Update ofSize(int size) {
    return new Update(size, null, List.of(), List.of(), List.of(), 0);
  }

  public List<Permit> pending() {
    return permits.stream().filter(Permit::used).toList();
  }

  public Update withSize(int other) {
    return new Update(other, goal, permits, credited, broken, passedRevision);
  }

  public Update withPermits(@Nullable Goal nextGoal, List<Permit> others) {
    return new Update(size, nextGoal, others, credited, broken, passedRevision);
  }
}
