package dev.muster.service.coordination;

import static dev.muster.service.coordination.CoordinationCalls.address;

import com.fasterxml.jackson.databind.util.RawValue;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.recipe.Groups;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ChangeStream;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.Read;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.StreamEvent;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.session.SessionId;
import dev.muster.store.watch.Scope;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** Manages group membership. A member is removed when its session ends. */
@Singleton
public class GroupService {
  private final Groups groups;
  private final CoordinationCalls calls;
  private final BlockingQueries queries;

  GroupService(Groups groups, CoordinationCalls calls, BlockingQueries queries) {
    this.groups = groups;
    this.calls = calls;
    this.queries = queries;
  }

  public record GroupSummary(String name, int members) {}

  public record GroupPage(
      List<GroupSummary> groups, @Nullable String next, @Nullable Boolean filtered) {}

  public record GroupMember(
      String id,
      String session,
      @Schema(description = "Any JSON, returned as it was sent") Object data,
      long joinedMillis,
      long joinedRevision,
      long revision) {}

  public record GroupDetail(
      String name, long total, List<GroupMember> members, @Nullable String next) {}

  public record MemberJoined(String id, String session, long revision) {}

  public record MemberLeft(String id, long revision) {}

  public Uni<Versioned<GroupPage>> list(
      Call call, String namespace, Cursor cursor, ReadOptions options) {
    return calls.list(
        call,
        namespace,
        Groups.COLLECTION,
        options,
        (state, all, filtered) ->
            cursor.page(
                all,
                GroupService::summaryIfNotEmpty,
                (page, next) -> new GroupPage(page, next, filtered)));
  }

  public Read<byte[]> get(PrimitiveKey key, Cursor cursor, Function<GroupDetail, byte[]> encode) {
    StateQuery<byte[]> query =
        state -> {
          Node group = key.find(state);
          NavigableMap<String, Node> members = CoordinationCalls.children(group);
          return CoordinationCalls.stableIfEmpty(
              cursor.after().isEmpty() && members.isEmpty(),
              Observation.ofSubtree(group, () -> encode.apply(detail(key, members, cursor)))
                  .slowIf(group != null && group.subtreeBytes() > Workers.INLINE_BYTES_MAX));
        };
    return calls.read(key, WatchPoint.subtree(key.path()), query);
  }

  public Uni<Versioned<ChangeStream>> watch(
      Call call, PrimitiveKey key, ReadOptions options, long after) {
    var point = new WatchPoint(Scope.CHILDREN, key.path());
    var stream = new ChangeStream(queries, call, point, event -> describe(event, point.path()));
    Consumer<State> check = state -> NamespaceChecks.requireExists(state, key.namespace());
    return call.perform(Action.READ, address(key)).run(() -> stream.open(options, after, check));
  }

  public Uni<Versioned<GroupMember>> getMember(
      Call call, PrimitiveKey key, String id, ReadOptions options) {
    StateQuery<GroupMember> query =
        state -> {
          Groups.Member member = Groups.find(state, key, id);
          return member == null
              ? Observation.absent(() -> Groups.unknownMember(key, id))
              : Observation.of(member.modifiedRevision(), () -> member(member));
        };
    return calls.poll(call, key, options, WatchPoint.node(Groups.memberPath(key, id)), query);
  }

  /** Adds a member or replaces its data, which must be valid JSON. */
  public Uni<Versioned<MemberJoined>> join(
      Call call, PrimitiveKey key, String id, Participant participant, String json) {
    Groups.memberPath(key, id); // Validates the id.
    return call.perform(Action.GROUP_PUT, address(key))
        .run(() ->
            calls
                .withSession(
                    participant,
                    () ->
                        groups
                            .in(participant.epoch())
                            .join(key, id, participant.session(), Bytes.utf8(json)))
                .map(done -> joined(id, participant, done)));
  }

  /** Removes a member. The secret must belong to the session that joined. */
  public Uni<Versioned<MemberLeft>> leave(
      Call call, PrimitiveKey key, String id, String secret, long epoch) {
    Groups.memberPath(key, id); // Validates the id.
    return call.perform(Action.GROUP_DELETE, address(key))
        .run(() ->
            calls
                .linearizable()
                .map(state -> new Participant(Groups.get(state, key, id).session(), secret, epoch))
                .flatMap(participant ->
                    calls.withSession(
                        participant,
                        () -> groups.in(participant.epoch()).leave(key, id, participant.session())))
                .map(revision -> Versioned.at(revision, new MemberLeft(id, revision))));
  }

  private static Versioned<MemberJoined> joined(
      String id, Participant participant, Groups.JoinResult done) {
    return Versioned.at(
            done.revision(), new MemberJoined(id, participant.id(), done.modifiedRevision()))
        .withVersion(done.modifiedRevision())
        .createdIf(done.created());
  }

  private static @Nullable GroupSummary summaryIfNotEmpty(String name, Node node) {
    return node.children().isEmpty() ? null : new GroupSummary(name, node.children().size());
  }

  private static GroupDetail detail(
      PrimitiveKey key, NavigableMap<String, Node> all, Cursor cursor) {
    List<GroupMember> page = new ArrayList<>();
    String next = null;
    long bytes = 0;
    for (Map.Entry<String, Node> each : all.tailMap(cursor.after(), false).entrySet()) {
      bytes += each.getValue().data().length();
      if (page.size() == cursor.limit()
          || (bytes > RequestLimits.CONTENTS_BYTES_MAX && !page.isEmpty())) {
        next = cursor.next(page.get(page.size() - 1).id());
        break;
      }
      page.add(member(Groups.Member.of(each.getKey(), each.getValue())));
    }
    return new GroupDetail(key.name(), all.size(), page, next);
  }

  private static GroupMember member(Groups.Member member) {
    return new GroupMember(
        member.id(),
        SessionId.format(member.session()),
        new RawValue(member.data().utf8()),
        member.joinedMillis(),
        member.joinedRevision(),
        member.modifiedRevision());
  }

  private static @Nullable StreamEvent describe(Event event, Path group) {
    if (event.path().depth() != group.depth() + 1) {
      return null; // The group's own node is created and deleted implicitly.
    }
    String id = event.path().name();
    return switch (event.type()) {
      case CREATED -> new StreamEvent("joined", member(Groups.Member.of(id, event.node())));
      case DATA_CHANGED, ATTRIBUTES_CHANGED ->
          new StreamEvent("changed", member(Groups.Member.of(id, event.node())));
      case DELETED -> new StreamEvent("left", new MemberLeft(id, event.revision()));
    };
  }
}
