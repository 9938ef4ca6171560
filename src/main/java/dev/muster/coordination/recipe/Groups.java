package dev.muster.coordination.recipe;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.Place;
import dev.muster.coordination.Primitives;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Life;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.Step;
import dev.muster.store.replicated.Steps;
import dev.muster.store.session.SessionId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Groups, whose members publish data and last as long as their sessions. The caller must have
 * verified the session's secret. Thread-safe and non-blocking. Futures fail with {@link
 * MusterException} if a write is rejected.
 */
public final class Groups {
  public static final String COLLECTION = "groups";

  private final Steps steps;

  public Groups(Steps steps) {
    this.steps = steps;
  }

  /** Returns a group's key, or fails if the name is invalid. */
  public static Place place(String namespace, String name) {
    return new Place(namespace, COLLECTION, CoordinationLimits.checkName("group", name));
  }

  /** Returns a member's path, or fails if the id is invalid. */
  public static Path member(Place place, String id) {
    return place.path().child(CoordinationLimits.checkName("member", id));
  }

  /** A member. Its data is JSON. */
  public record Member(
      String id,
      long session,
      Bytes data,
      long joinedMillis,
      long joinedRevision,
      long modifiedRevision) {
    public static Member of(String id, Node node) {
      return new Member(
          id,
          Primitives.owner(node),
          node.data(),
          node.stat().createdMillis(),
          node.stat().createdRevision(),
          node.stat().modifiedRevision());
    }
  }

  /** The result of joining. {@code modifiedRevision} is the revision that last set the data. */
  public record Joined(boolean created, long modifiedRevision, long revision) {}

  /** Returns a member, or null. Fails if the namespace does not exist or the id is invalid. */
  public static @Nullable Member find(State state, Place place, String id) {
    CoordinationLimits.checkName("member", id);
    Node group = place.find(state);
    Node node = group == null ? null : group.child(id);
    return node == null ? null : Member.of(id, node);
  }

  public static MusterException unknown(Place place, String id) {
    return new MusterException(
        ErrorCode.UNKNOWN_MEMBER, "Group '" + place.name() + "' has no member '" + id + "'.");
  }

  /**
   * Adds a member or replaces its data. Idempotent.
   *
   * @throws dev.muster.store.core.LimitExceededException if the data is too large
   */
  public CompletableFuture<Joined> join(Place place, String id, long session, Bytes data) {
    Path path = member(place, id);
    Limits.atMost("member.data", data.length(), CoordinationLimits.MEMBER_DATA_BYTES_MAX, "bytes");
    return steps.run(
        place.path(),
        state -> {
          Member member = find(state, place, id);
          Primitives.demandSession(state, session);
          if (member == null) {
            demandRoom(state, place);
            Change create =
                new Change.Create(path, data, TreePMap.empty(), new Life.Ephemeral(session), false);
            return joined(state, place, create, true);
          }
          demandOwn(place, member, session);
          return member.data().equals(data)
              ? new Step.Tell<>(new Joined(false, member.modifiedRevision(), state.revision()))
              : joined(state, place, new Change.SetData(path, data), false);
        });
  }

  /** Returns a member, or fails with {@link ErrorCode#UNKNOWN_MEMBER}. */
  public static Member get(State state, Place place, String id) {
    Member member = find(state, place, id);
    if (member == null) {
      throw unknown(place, id);
    }
    return member;
  }

  private static Step<Joined> joined(State state, Place place, Change change, boolean created) {
    return Primitives.submit(
        state,
        place,
        List.of(change),
        done -> new Joined(created, Primitives.lastStat(done).modifiedRevision(), done.revision()));
  }

  private static void demandRoom(State state, Place place) {
    Node group = place.find(state);
    Primitives.demandRoom(
        ErrorCode.TOO_MANY_MEMBERS,
        "Group '" + place.name() + "'",
        group == null ? 0 : group.children().size(),
        CoordinationLimits.GROUP_MEMBERS_MAX);
  }

  private static void demandOwn(Place place, Member member, long session) {
    if (member.session() != session) {
      throw new MusterException(
              ErrorCode.MEMBER_TAKEN,
              "Member '"
                  + member.id()
                  + "' of group '"
                  + place.name()
                  + "' belongs to session "
                  + SessionId.format(member.session())
                  + ", which is still active.")
          .with(Map.of("session", SessionId.format(member.session())));
    }
  }

  /** Removes a member and returns the revision. Fails if the session does not own such a member. */
  public CompletableFuture<Long> leave(Place place, String id, long session) {
    Path path = member(place, id);
    return steps.run(
        place.path(),
        state -> {
          demandOwn(place, get(state, place, id), session);
          return Primitives.submit(
              state, place, List.of(new Change.Delete(path)), Reply.Done::revision);
        });
  }
}
