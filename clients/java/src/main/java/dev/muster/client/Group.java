package dev.muster.client;

import dev.muster.client.internal.cache.ResourceSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The members of a group at one revision. Immutable.
 *
 * @param members sorted by id
 * @param revision the revision of the last change, or 0 if the group has never had a member
 * @param isStale whether no server was reachable, so that this is the last known list
 */
public record Group(String name, List<Member> members, long revision, boolean isStale) {
  static Group of(String name, ResourceView view) {
    ResourceSnapshot snapshot = view.snapshot();
    return new Group(name, members(snapshot), snapshot.modified(), view.stale());
  }

  /** Decodes the members, or fails with {@link MusterException#INVALID_ANSWER}. */
  static List<Member> members(ResourceSnapshot snapshot) {
    List<Member> members = new ArrayList<>();
    for (byte[] page : PagedListReader.split(snapshot)) {
      JsonBody.of(page).objects("members").forEach(member -> members.add(Member.of(member)));
    }
    return List.copyOf(members);
  }

  /**
   * Returns the member that joined first, which is a simple way to agree on one member. Use an
   * election for work that must never run twice at once.
   */
  public Optional<Member> oldest() {
    return members.stream().min(Comparator.comparingLong(Member::joinedRevision));
  }
}
