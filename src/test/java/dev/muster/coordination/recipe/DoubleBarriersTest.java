package dev.muster.coordination.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DoubleBarriersTest extends RecipeFixture {
  private final DoubleBarriers barriers = new DoubleBarriers(writer);
  private final PrimitiveKey start = DoubleBarriers.key(NAMESPACE, "start");

  private DoubleBarriers.MemberStatus enter(long session, int needed) {
    return get(barriers.enter(start, session, needed));
  }

  private DoubleBarriers.LeaveResult leave(long session) {
    return get(barriers.leave(start, session, 0));
  }

  private DoubleBarrier barrier() {
    return DoubleBarrier.of(state(), start);
  }

  private boolean isOpenTo(long session) {
    return DoubleBarriers.status(state(), start, session).open();
  }

  @Test
  void opensWhenFullAndStaysOpenUntilAllLeave() {
    long one = openSession();
    long two = openSession();
    long three = openSession();
    assertFalse(enter(one, 3).open());
    assertEquals(2, enter(two, 3).members());
    DoubleBarriers.MemberStatus opened = enter(three, 3);
    assertTrue(opened.open());
    assertEquals(3, opened.members());
    assertTrue(isOpenTo(one) && isOpenTo(two));
    assertEquals(opened.round(), DoubleBarriers.status(state(), start, one).round());

    assertEquals(2, leave(two).remaining());
    assertTrue(isOpenTo(one) && isOpenTo(three));
    assertEquals(1, leave(three).remaining());
    assertEquals(0, leave(one).remaining());
    assertFalse(barrier().isOpen());
    assertEquals(0, barrier().members());
  }

  @Test
  void enterAndLeaveAreIdempotent() {
    long one = openSession();
    long two = openSession();
    enter(one, 2);
    long revision = state().revision();
    assertEquals(1, enter(one, 2).members());
    assertEquals(revision, state().revision());
    enter(two, 2);
    long opened = state().revision();
    assertTrue(enter(one, 2).open());
    assertTrue(enter(two, 2).open());
    assertEquals(opened, state().revision());
    leave(one);
    long left = state().revision();
    assertEquals(1, leave(one).remaining());
    assertEquals(left, state().revision());
  }

  @Test
  void supportsRoundsOfOneMember() {
    long one = openSession();
    assertTrue(enter(one, 1).open());
    long two = openSession();
    assertFalse(enter(two, 1).open(), "it waits for the next round");
    assertEquals(0, leave(one).remaining());
    assertTrue(isOpenTo(two));
  }

  @Test
  void ignoresWaiterWhoseSessionExpired() {
    long one = openSession();
    long two = openSession();
    long three = openSession();
    enter(one, 2);
    expire(one);
    assertFalse(enter(two, 2).open());
    assertTrue(enter(three, 2).open());
  }

  @Test
  void treatsSessionExpiryAsLeaving() {
    long one = openSession();
    long two = openSession();
    enter(one, 2);
    long round = enter(two, 2).round();
    expire(one);
    assertTrue(isOpenTo(two));
    assertEquals(1, barrier().remaining(round));
    assertEquals(0, leave(two).remaining());
    assertFalse(barrier().isOpen());
  }

  @Test
  void lateMemberWaitsForNextRound() {
    long one = openSession();
    long two = openSession();
    enter(one, 2);
    long first = enter(two, 2).round();
    long three = openSession();
    long four = openSession();
    assertFalse(enter(three, 2).open());
    assertFalse(enter(four, 2).open());
    assertFalse(isOpenTo(four));
    leave(one);
    assertFalse(enter(one, 2).open(), "a returning member waits for a later round");
    assertFalse(isOpenTo(three));
    leave(two);
    assertTrue(isOpenTo(three) && isOpenTo(four), "the next round opens as the first ends");
    assertFalse(isOpenTo(one));
    assertTrue(barrier().round() > first);
    assertEquals(0, barrier().remaining(first));
    assertEquals(0, get(barriers.leave(start, two, first)).remaining());
    assertEquals(2, get(barriers.leave(start, two, 0)).remaining());
  }

  @Test
  void opensNextRoundAfterSessionExpiry() {
    long one = openSession();
    enter(one, 1);
    long two = openSession();
    long three = openSession();
    enter(two, 1);
    enter(three, 1);
    expire(one);
    assertFalse(isOpenTo(two), "no request has opened the round yet");
    assertTrue(barrier().canOpen());
    assertTrue(get(barriers.open(start)));
    assertFalse(get(barriers.open(start)));
    assertTrue(isOpenTo(two));
    assertFalse(isOpenTo(three));
    expire(two);
    assertTrue(enter(three, 1).open(), "repeating the request opens the round");
    expire(three);
    long four = openSession();
    assertTrue(enter(four, 1).open());
  }

  @Test
  void newMemberOpensRoundForEarlierWaiters() {
    long one = openSession();
    long two = openSession();
    enter(one, 2);
    enter(two, 2);
    long three = openSession();
    long four = openSession();
    enter(three, 2);
    enter(four, 2);
    expire(one, two);
    long five = openSession();
    DoubleBarriers.MemberStatus status = enter(five, 2);
    assertFalse(status.open());
    assertEquals(1, status.members());
    assertTrue(isOpenTo(three) && isOpenTo(four));
  }

  @Test
  void waiterCanLeaveBeforeRoundOpens() {
    long one = openSession();
    long two = openSession();
    enter(one, 2);
    DoubleBarriers.LeaveResult left = leave(one);
    assertEquals(0, left.round());
    assertEquals(0, left.remaining());
    assertFalse(enter(two, 2).open());
    assertRejected(
        ErrorCode.NOT_HELD,
        java.util.concurrent.CompletableFuture.supplyAsync(
            () -> DoubleBarriers.status(state(), start, one)));
  }

  @Test
  void rejectsDifferentRoundSize() {
    long one = openSession();
    long two = openSession();
    enter(one, 2);
    assertEquals(
        2,
        assertRejected(ErrorCode.MEMBERS_DIFFER, barriers.enter(start, two, 3))
            .members()
            .get("needed"));
    assertRejected(ErrorCode.MEMBERS_DIFFER, barriers.enter(start, one, 3));
    leave(one);
    assertFalse(enter(two, 3).open());
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1, CoordinationLimits.BARRIER_MEMBERS_MAX + 1, 1L << 32})
  void rejectsInvalidRoundSizes(long needed) {
    assertEquals(
        ErrorCode.INVALID_MEMBERS,
        assertThrows(MusterException.class, () -> barriers.enter(start, openSession(), needed))
            .code());
  }

  @Test
  void leavesNoNodesAfterAllSessionsExpire() {
    long one = openSession();
    long two = openSession();
    enter(one, 2);
    enter(two, 2);
    expire(one, two);
    assertTrue(
        state().tree().find(start.path()).children().isEmpty(), "the container can be collected");
    submit(new Change.Delete(start.path()));
    assertNull(state().tree().find(start.path()));
    assertFalse(enter(openSession(), 2).open());
    assertTrue(enter(openSession(), 2).open());
  }

  @Test
  void requiresNamespaceAndSession() {
    PrimitiveKey elsewhere = DoubleBarriers.key("nowhere", "start");
    assertRejected(ErrorCode.UNKNOWN_NAMESPACE, barriers.enter(elsewhere, openSession(), 2));
    assertRejected(ErrorCode.UNKNOWN_NAMESPACE, barriers.leave(elsewhere, openSession(), 0));
    assertRejected(ErrorCode.UNKNOWN_NAMESPACE, barriers.open(elsewhere));
    assertUnknownSession(barriers.enter(start, 4_711, 2));
    assertEquals(List.of(), barrier().waiting());
  }
}
