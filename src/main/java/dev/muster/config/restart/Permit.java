package dev.muster.config.restart;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The right of some processes of one application and profile to exit. It stays taken until their
 * successors are well, however long that takes.
 *
 * @param revision the state in which it was granted. Processes that start later are successors
 * @param wellBefore the number of well processes that the successors must restore
 * @param needsInstance whether a successor must register, as the holders did
 */
public record Permit(
    List<Holder> holders,
    Target target,
    Ground ground,
    long revision,
    long millis,
    int wellBefore,
    boolean needsInstance) {

  /**
   * One run of a process.
   *
   * @param name the name by which operators know it
   */
  public record Holder(String client, String run, String name) {}

  /** The state of the holders when they got the permit. The names are stored. */
  public enum Ground {
    WELL,
    /** They were failing for an unknown reason, which their successors may inherit. */
    FAILING,
    /** They were the failing successors of the previous permit. */
    BROKEN_SUCCESSOR
  }

  public boolean covers(String client, String run) {
    return holders.stream().anyMatch(each -> each.client.equals(client) && each.run.equals(run));
  }

  public List<String> names() {
    return holders.stream().map(Holder::name).toList();
  }

  /** Returns the permit of some of the holders, or null if there are none. */
  public @Nullable Permit retaining(Predicate<Holder> stays) {
    List<Holder> rest = holders.stream().filter(stays).toList();
    return rest.isEmpty()
        ? null
        : new Permit(rest, target, ground, revision, millis, wellBefore, needsInstance);
  }
}
