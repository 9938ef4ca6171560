package dev.muster.service.coordination;

import dev.muster.coordination.Place;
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
  private final Places places;

  DoubleBarrierService(DoubleBarriers barriers, Places places) {
    this.barriers = barriers;
    this.places = places;
  }

  public record DoubleBarrierSummary(String name, boolean open, int members, int needed) {}

  public record DoubleBarrierPage(
      List<DoubleBarrierSummary> doubleBarriers, @Nullable String next) {}

  /** A member, which is either inside the open round or waiting for the next one. */
  public record BarrierMember(String session, boolean inside, long enteredMillis) {}

  /** A double barrier. A round is identified by the revision that opened it. */
  public record DoubleBarrierDetail(
      String name, boolean open, int needed, @Nullable Long round, List<BarrierMember> members) {}

  public record BarrierEntered(
      String session,
      boolean entered,
      boolean open,
      int members,
      int needed,
      @Nullable Long round) {}

  /** The result of leaving. It has no round if the member was still waiting for one. */
  public record BarrierLeft(String session, boolean left, int remaining, @Nullable Long round) {}

  public Uni<Versioned<DoubleBarrierPage>> list(
      Call call, String namespace, Cursor cursor, ReadOptions options) {
    return places.list(
        call,
        namespace,
        DoubleBarriers.COLLECTION,
        options,
        (state, all) -> cursor.page(all, DoubleBarrierService::ifUsed, DoubleBarrierPage::new));
  }

  public Uni<Versioned<DoubleBarrierDetail>> get(Call call, Place place, ReadOptions options) {
    StateQuery<DoubleBarrierDetail> query =
        state -> {
          Node node = place.find(state);
          Supplier<DoubleBarrierDetail> detail = () -> detail(place, DoubleBarrier.of(node));
          return Observation.ofSubtree(node, detail)
              .withFingerprint(() -> Bytes.utf8(detail.get().toString()).array());
        };
    return places.poll(call, place, options, WatchPoint.subtree(place.path()), query);
  }

  /** Enters, then waits until the round has {@code needed} members or the timeout has passed. */
  public Uni<Versioned<BarrierEntered>> enter(
      Call call, Place place, Participant who, long needed, Duration timeout) {
    return call.perform(Action.DOUBLE_BARRIER_PUT, Places.address(place))
        .run(
            () ->
                places
                    .as(who, () -> barriers.enter(place, who.session(), needed))
                    .flatMap(
                        now ->
                            now.open() || timeout.isZero()
                                ? Uni.createFrom().item(now)
                                : awaitOpen(call, place, who.session(), timeout))
                    .invoke(() -> call.markWaited(timeout))
                    .map(now -> entered(who, now)));
  }

  private Uni<DoubleBarriers.Standing> awaitOpen(
      Call call, Place place, long session, Duration timeout) {
    Predicate<State> open =
        state -> {
          if (DoubleBarriers.standing(state, place, session).open()) {
            return true;
          }
          if (DoubleBarrier.of(state, place).canOpen()) { // A session expiry ended the last round.
            var unused = barriers.open(place); // If this fails, the next request tries again.
          }
          return false;
        };
    // Opening changes the barrier's own node, but a round can end by a member's expiry alone.
    Function<State, List<WatchPoint>> points =
        state ->
            DoubleBarrier.of(state, place).isOpen()
                ? List.of(WatchPoint.subtree(place.path()))
                : List.of(
                    WatchPoint.node(place.path()),
                    WatchPoint.node(DoubleBarrier.member(place, session)));
    return places
        .until(call, timeout, open, points)
        .map(state -> DoubleBarriers.standing(state, place, session));
  }

  /** Leaves, then waits for the rest of the round to leave. Round 0 means the open round. */
  public Uni<Versioned<BarrierLeft>> leave(
      Call call, Place place, Participant who, long round, Duration timeout) {
    return call.perform(Action.DOUBLE_BARRIER_DELETE, Places.address(place))
        .run(
            () ->
                places
                    .as(who, () -> barriers.leave(place, who.session(), round))
                    .flatMap(
                        now ->
                            now.remaining() == 0 || timeout.isZero()
                                ? Uni.createFrom().item(now)
                                : awaitEmpty(call, place, now.round(), timeout))
                    .invoke(() -> call.markWaited(timeout))
                    .map(now -> left(who, now)));
  }

  private Uni<DoubleBarriers.Left> awaitEmpty(
      Call call, Place place, long round, Duration timeout) {
    Function<State, Integer> remaining = state -> DoubleBarrier.of(state, place).remaining(round);
    return places
        .until(
            call, timeout, state -> remaining.apply(state) == 0, state -> anyMember(state, place))
        .map(state -> new DoubleBarriers.Left(round, remaining.apply(state), state.revision()));
  }

  /** Watches one random member, so that a departure does not wake every waiter. */
  private static List<WatchPoint> anyMember(State state, Place place) {
    List<DoubleBarrier.Member> inside = DoubleBarrier.of(state, place).inside();
    long session = inside.get(ThreadLocalRandom.current().nextInt(inside.size())).session();
    return List.of(WatchPoint.node(DoubleBarrier.member(place, session)));
  }

  private static Versioned<BarrierEntered> entered(Participant who, DoubleBarriers.Standing now) {
    Long round = now.open() ? now.round() : null;
    return Versioned.at(
        now.revision(),
        new BarrierEntered(who.id(), true, now.open(), now.members(), now.needed(), round));
  }

  private static Versioned<BarrierLeft> left(Participant who, DoubleBarriers.Left now) {
    Long round = now.round() == 0 ? null : now.round();
    return Versioned.at(now.revision(), new BarrierLeft(who.id(), true, now.remaining(), round));
  }

  private static @Nullable DoubleBarrierSummary ifUsed(String name, Node node) {
    DoubleBarrier barrier = DoubleBarrier.of(node);
    return barrier.members() == 0
        ? null
        : new DoubleBarrierSummary(name, barrier.isOpen(), barrier.members(), barrier.needed());
  }

  private static DoubleBarrierDetail detail(Place place, DoubleBarrier barrier) {
    List<BarrierMember> members = new ArrayList<>();
    barrier.inside().forEach(each -> members.add(member(each, true)));
    barrier.waiting().forEach(each -> members.add(member(each, false)));
    Long round = barrier.isOpen() ? barrier.round() : null;
    return new DoubleBarrierDetail(
        place.name(), barrier.isOpen(), barrier.needed(), round, members);
  }

  private static BarrierMember member(DoubleBarrier.Member member, boolean inside) {
    return new BarrierMember(SessionId.format(member.session()), inside, member.enteredMillis());
  }
}
