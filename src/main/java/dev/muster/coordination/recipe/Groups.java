package dev.muster.coordination.recipe;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.Primitives;
import dev.muster.coordination.SessionEpoch;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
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

  private final OptimisticWriter writer;

  public Groups(OptimisticWriter writer) {
    this.writer = writer;
  }

  /** Returns a copy whose writes fail once the session has a newer epoch. */
  public Groups in(SessionEpoch epoch) {
    return new Groups(writer.requiring(epoch::guards));
  }

  /** Returns a group's key, or fails if the name is invalid. */
  public static PrimitiveKey key(String namespace, String name) {
    return new PrimitiveKey(namespace, COLLECTION, CoordinationLimits.checkName("group", name));
  }

  /** Returns a member's path, or fails if the id is invalid. */
  public static Path memberPath(PrimitiveKey key, String id) {
    return key.path().child(CoordinationLimits.checkName("member", id));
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
  public record JoinResult(boolean created, long modifiedRevision, long revision) {}

  /** Returns a member, or null. Fails if the namespace does not exist or the id is invalid. */
  public static @Nullable Member find(State state, PrimitiveKey key, String id) {
    CoordinationLimits.checkName("member", id);
    Node group = key.find(state);
    Node node = group == null ? null : group.child(id);
    return node == null ? null : Member.of(id, node);
  }

  public static MusterException unknownMember(PrimitiveKey key, String id) {
    return new MusterException(
        ErrorCode.UNKNOWN_MEMBER, "Group '" + key.name() + "' has no member '" + id + "'.");
  }

  /** Adds a member or replaces its data. Idempotent. Fails if the data is too large. */
  public CompletableFuture<JoinResult> join(PrimitiveKey key, String id, long session, Bytes data) {
    Path path = memberPath(key, id);
    Limits.requireAtMost(
        "member.data", data.length(), CoordinationLimits.MEMBER_DATA_BYTES_MAX, "bytes");
    return writer.run(
        key.path(),
        state -> {
          Member member = find(state, key, id);
          Primitives.requireSession(state, session);
          if (member == null) {
            checkCapacity(state, key);
            Change create =
                new Change.Create(
                    path, data, TreePMap.empty(), new NodeLifetime.Ephemeral(session), false);
            return submitJoin(state, key, create, true);
          }
          requireOwner(key, member, session);
          return member.data().equals(data)
              ? new WriteDecision.Return<>(
                  new JoinResult(false, member.modifiedRevision(), state.revision()))
              : submitJoin(state, key, new Change.SetData(path, data), false);
        });
  }

  /** Returns a member, or fails with {@link ErrorCode#UNKNOWN_MEMBER}. */
  public static Member get(State state, PrimitiveKey key, String id) {
    Member member = find(state, key, id);
    if (member == null) {
      throw unknownMember(key, id);
    }
    return member;
  }

  private static WriteDecision<JoinResult> submitJoin(
      State state, PrimitiveKey key, Change change, boolean created) {
    return Primitives.submit(
        state,
        key,
        List.of(change),
        done ->
            new JoinResult(created, Primitives.lastStat(done).modifiedRevision(), done.revision()));
  }

  private static void checkCapacity(State state, PrimitiveKey key) {
    Node group = key.find(state);
    Primitives.checkCapacity(
        ErrorCode.TOO_MANY_MEMBERS,
        "Group '" + key.name() + "'",
        group == null ? 0 : group.children().size(),
        CoordinationLimits.GROUP_MEMBERS_MAX);
  }

  private static void requireOwner(PrimitiveKey key, Member member, long session) {
    if (member.session() != session) {
      String owner = SessionId.format(member.session());
      throw new MusterException(
              ErrorCode.MEMBER_TAKEN,
              "Member '%s' of group '%s' belongs to session %s, which is still active."
                  .formatted(member.id(), key.name(), owner))
          .with(Map.of("session", owner));
    }
  }

  /** Removes a member and returns the revision. Fails if the session does not own such a member. */
  public CompletableFuture<Long> leave(PrimitiveKey key, String id, long session) {
    Path path = memberPath(key, id);
    return writer.run(
        key.path(),
        state -> {
          requireOwner(key, get(state, key, id), session);
          return Primitives.submit(
              state, key, List.of(new Change.Delete(path)), Reply.Done::revision);
        });
  }
}
