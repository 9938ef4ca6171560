package dev.muster.service.coordination;

import static dev.muster.service.coordination.CoordinationCalls.address;

import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.recipe.DoubleBarrier;
import dev.muster.coordination.recipe.DoubleBarriers;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Versioned;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.session.SessionId;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Double barriers, which make a fixed number of members start and finish a round together. */
@Singleton
public class DoubleBarrierService {
  private final DoubleBarriers barriers;
  private final CoordinationCalls calls;

  DoubleBarrierService(DoubleBarriers barriers, CoordinationCalls calls) {
    this.barriers = barriers;
    this.calls = calls;
  }

  public record DoubleBarrierSummary(String name, boolean open, int members, int needed) {}

  public record DoubleBarrierPage(
      List<DoubleBarrierSummary> doubleBarriers,
      @Nullable String next,
      @Nullable Boolean filtered) {}

  public record BarrierMember(String session, boolean inside, long enteredMillis) {}

  public record DoubleBarrierDetail(
      String name, boolean open, int needed, @Nullable Long round, List<BarrierMember> members) {}

  public record BarrierEntered(
      String session,
      boolean entered,
      boolean open,
      int members,
      int needed,
      @Nullable Long round) {}

  public record BarrierLeft(String session, boolean left, int remaining, @Nullable Long round) {}

  public Uni<Versioned<DoubleBarrierPage>> list(
      Call call, String namespace, Cursor cursor, ReadOptions options) {
    return calls.list(
        call,
        namespace,
        DoubleBarriers.COLLECTION,
        options,
        (state, all, filtered) ->
            cursor.page(
                all,
                DoubleBarrierService::summaryIfNotEmpty,
                (page, next) -> new DoubleBarrierPage(page, next, filtered)));
  }

  public Uni<Versioned<DoubleBarrierDetail>> get(Call call, PrimitiveKey key, ReadOptions options) {
    StateQuery<DoubleBarrierDetail> query =
        state -> {
          Node node = key.find(state);
          Supplier<DoubleBarrierDetail> detail = () -> detail(key, new DoubleBarrier(node));
          return Observation.ofSubtree(node, detail)
              .withFingerprint(() -> Bytes.utf8(detail.get().toString()).array());
        };
    return calls.poll(call, key, options, WatchPoint.subtree(key.path()), query);
  }

  /** Enters, then waits until the round has {@code needed} members or the timeout has passed. */
  public Uni<Versioned<BarrierEntered>> enter(
      Call call, PrimitiveKey key, Participant participant, long needed, Duration timeout) {
    return call.perform(Action.DOUBLE_BARRIER_PUT, address(key))
        .run(() ->
            calls
                .withSession(
                    participant,
                    () ->
                        barriers.in(participant.epoch()).enter(key, participant.session(), needed))
                .flatMap(current ->
                    current.open() || timeout.isZero()
                        ? Uni.createFrom().item(current)
                        : awaitOpen(call, key, participant.session(), timeout))
                .invoke(() -> call.markWaited(timeout))
                .map(current -> entered(participant, current)));
  }

  private Uni<DoubleBarriers.MemberStatus> awaitOpen(
      Call call, PrimitiveKey key, long session, Duration timeout) {
    Predicate<State> open =
        state -> {
          if (DoubleBarriers.status(state, key, session).open()) {
            return true;
          }
          if (DoubleBarrier.of(state, key).canOpen()) { // A session expiry ended the last round.
            var _ = barriers.open(key); // If this fails, the next request tries again.
          }
          return false;
        };
    // Opening changes the barrier's own node, but a round can end by a member's expiry alone.
    Function<State, List<WatchPoint>> points =
        state ->
            DoubleBarrier.of(state, key).isOpen()
                ? List.of(WatchPoint.subtree(key.path()))
                : List.of(
                    WatchPoint.node(key.path()),
                    WatchPoint.node(DoubleBarrier.memberPath(key, session)));
    return calls
        .awaitState(call, timeout, open, points)
        .map(state -> DoubleBarriers.status(state, key, session));
  }

  /** Leaves, then waits for the rest of the round to leave. Round 0 means the open round. */
  public Uni<Versioned<BarrierLeft>> leave(
      Call call, PrimitiveKey key, Participant participant, long round, Duration timeout) {
    return call.perform(Action.DOUBLE_BARRIER_DELETE, address(key))
        .run(() ->
            calls
                .withSession(
                    participant,
                    () -> barriers.in(participant.epoch()).leave(key, participant.session(), round))
                .flatMap(current ->
                    current.remaining() == 0 || timeout.isZero()
                        ? Uni.createFrom().item(current)
                        : awaitEmpty(call, key, current.round(), timeout))
                .invoke(() -> call.markWaited(timeout))
                .map(current -> left(participant, current)));
  }

  private Uni<DoubleBarriers.LeaveResult> awaitEmpty(
      Call call, PrimitiveKey key, long round, Duration timeout) {
    Function<State, Integer> remaining = state -> DoubleBarrier.of(state, key).remaining(round);
    return calls
        .awaitState(
            call,
            timeout,
            state -> remaining.apply(state) == 0,
            state -> watchRandomMember(state, key))
        .map(state ->
            new DoubleBarriers.LeaveResult(round, remaining.apply(state), state.revision()));
  }

  /** Watches one random member, so that a departure does not wake every waiter. */
  private static List<WatchPoint> watchRandomMember(State state, PrimitiveKey key) {
    List<DoubleBarrier.Member> inside = DoubleBarrier.of(state, key).inside();
    long session = inside.get(ThreadLocalRandom.current().nextInt(inside.size())).session();
    return List.of(WatchPoint.node(DoubleBarrier.memberPath(key, session)));
  }

  private static Versioned<BarrierEntered> entered(
      Participant participant, DoubleBarriers.MemberStatus current) {
    Long round = current.open() ? current.round() : null;
    return Versioned.at(
        current.revision(),
        new BarrierEntered(
            participant.id(), true, current.open(), current.members(), current.needed(), round));
  }

  private static Versioned<BarrierLeft> left(
      Participant participant, DoubleBarriers.LeaveResult current) {
    Long round = current.round() == 0 ? null : current.round();
    return Versioned.at(
        current.revision(), new BarrierLeft(participant.id(), true, current.remaining(), round));
  }

  private static @Nullable DoubleBarrierSummary summaryIfNotEmpty(String name, Node node) {
    DoubleBarrier barrier = new DoubleBarrier(node);
    return barrier.members() == 0
        ? null
        : new DoubleBarrierSummary(name, barrier.isOpen(), barrier.members(), barrier.needed());
  }

  private static DoubleBarrierDetail detail(PrimitiveKey key, DoubleBarrier barrier) {
    List<BarrierMember> members = new ArrayList<>();
    barrier.inside().forEach(each -> members.add(member(each, true)));
    barrier.waiting().forEach(each -> members.add(member(each, false)));
    Long round = barrier.isOpen() ? barrier.round() : null;
    return new DoubleBarrierDetail(key.name(), barrier.isOpen(), barrier.needed(), round, members);
  }

  private static BarrierMember member(DoubleBarrier.Member member, boolean inside) {
    return new BarrierMember(SessionId.format(member.session()), inside, member.enteredMillis());
  }
}
