package dev.muster.config.restart;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A permit of release 0.7.0, which covers several processes. It is kept in that form until all
 * members are upgraded, because an older one may become the leader again.
 *
 * @param wellBefore the number of healthy processes when it was granted
 */
public record ReleasedPermit(
    List<Holder> holders,
    Target target,
    String ground,
    long revision,
    long millis,
    int wellBefore,
    boolean needsInstance) {

  public record Holder(String client, String run, String name) {}

  public List<Permit> toPermits() {
    return holders.stream()
        .map(
            each ->
                new Permit(
                    each.client, each.run, each.name, revision, millis, needsInstance, false))
        .toList();
  }

  /** Returns the permit of some of the holders, or null if there are none. */
  public @Nullable ReleasedPermit retaining(Predicate<Holder> stays) {
    List<Holder> rest = holders.stream().filter(stays).toList();
    return rest.isEmpty()
        ? null
        : new ReleasedPermit(rest, target, ground, revision, millis, wellBefore, needsInstance);
  }
}
