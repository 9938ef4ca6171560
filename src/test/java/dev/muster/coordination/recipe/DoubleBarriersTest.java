package dev.muster.coordination.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.Place;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DoubleBarriersTest extends RecipeWorld {
  private final DoubleBarriers barriers = new DoubleBarriers(steps);
  private final Place start = DoubleBarriers.place(NAMESPACE, "start");

  private DoubleBarriers.Standing enter(long session, int needed) {
    return get(barriers.enter(start, session, needed));
  }

  private DoubleBarriers.Left leave(long session) {
    return get(barriers.leave(start, session, 0));
  }

  private DoubleBarrier barrier() {
    return DoubleBarrier.of(state(), start);
  }

  private boolean isOpenTo(long session) {
    return DoubleBarriers.standing(state(), start, session).open();
  }

  @Test
  void opensWhenAsManyHaveEnteredAndStaysOpenUntilAllHaveLeft() {
    long one = session();
    long two = session();
    long three = session();
    assertFalse(enter(one, 3).open());
    assertEquals(2, enter(two, 3).members());
    DoubleBarriers.Standing opened = enter(three, 3);
    assertTrue(opened.open());
    assertEquals(3, opened.members());
    assertTrue(isOpenTo(one) && isOpenTo(two));
    assertEquals(opened.round(), DoubleBarriers.standing(state(), start, one).round());

    assertEquals(2, leave(two).remaining());
    assertTrue(isOpenTo(one) && isOpenTo(three));
    assertEquals(1, leave(three).remaining());
    assertEquals(0, leave(one).remaining());
    assertFalse(barrier().isOpen());
    assertEquals(0, barrier().members());
  }

  @Test
  void askingAgainChangesNothing() {
    long one = session();
    long two = session();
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
  void oneIsEnough() {
    long one = session();
    assertTrue(enter(one, 1).open());
    long two = session();
    assertFalse(enter(two, 1).open(), "it waits for the next round");
    assertEquals(0, leave(one).remaining());
    assertTrue(isOpenTo(two));
  }

  @Test
  void whoeverDiesBeforeItOpensIsNotCounted() {
    long one = session();
    long two = session();
    long three = session();
    enter(one, 2);
    kill(one);
    assertFalse(enter(two, 2).open());
    assertTrue(enter(three, 2).open());
  }

  @Test
  void whoeverDiesAfterItOpenedHasLeft() {
    long one = session();
    long two = session();
    enter(one, 2);
    long round = enter(two, 2).round();
    kill(one);
    assertTrue(isOpenTo(two));
    assertEquals(1, barrier().remaining(round));
    assertEquals(0, leave(two).remaining());
    assertFalse(barrier().isOpen());
  }

  @Test
  void whoeverComesMeanwhileWaitsForTheNextRound() {
    long one = session();
    long two = session();
    enter(one, 2);
    long first = enter(two, 2).round();
    long three = session();
    long four = session();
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
  void aRoundThatEndsByADeathIsFollowedByTheNext() {
    long one = session();
    enter(one, 1);
    long two = session();
    long three = session();
    enter(two, 1);
    enter(three, 1);
    kill(one);
    assertFalse(isOpenTo(two), "no request has opened the round yet");
    assertTrue(barrier().canOpen());
    assertTrue(get(barriers.open(start)));
    assertFalse(get(barriers.open(start)));
    assertTrue(isOpenTo(two));
    assertFalse(isOpenTo(three));
    kill(two);
    assertTrue(enter(three, 1).open(), "repeating the request opens the round");
    kill(three);
    long four = session();
    assertTrue(enter(four, 1).open());
  }

  @Test
  void oneWhoEntersOpensItToThoseWhoWaitedLonger() {
    long one = session();
    long two = session();
    enter(one, 2);
    enter(two, 2);
    long three = session();
    long four = session();
    enter(three, 2);
    enter(four, 2);
    kill(one, two);
    long five = session();
    DoubleBarriers.Standing standing = enter(five, 2);
    assertFalse(standing.open());
    assertEquals(1, standing.members());
    assertTrue(isOpenTo(three) && isOpenTo(four));
  }

  @Test
  void leavingBeforeItOpensIsWithdrawing() {
    long one = session();
    long two = session();
    enter(one, 2);
    DoubleBarriers.Left left = leave(one);
    assertEquals(0, left.round());
    assertEquals(0, left.remaining());
    assertFalse(enter(two, 2).open());
    refused(
        ErrorCode.NOT_HELD,
        java.util.concurrent.CompletableFuture.supplyAsync(
            () -> DoubleBarriers.standing(state(), start, one)));
  }

  @Test
  void allSayTheSameNumber() {
    long one = session();
    long two = session();
    enter(one, 2);
    assertEquals(
        2,
        refused(ErrorCode.MEMBERS_DIFFER, barriers.enter(start, two, 3)).members().get("needed"));
    refused(ErrorCode.MEMBERS_DIFFER, barriers.enter(start, one, 3));
    leave(one);
    assertFalse(enter(two, 3).open());
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1, CoordinationLimits.BARRIER_MEMBERS_MAX + 1, 1L << 32})
  void refusesNumbers(long needed) {
    assertEquals(
        ErrorCode.INVALID_MEMBERS,
        assertThrows(MusterException.class, () -> barriers.enter(start, session(), needed)).code());
  }

  @Test
  void leavesNothingBehindWhenAllAreDead() {
    long one = session();
    long two = session();
    enter(one, 2);
    enter(two, 2);
    kill(one, two);
    assertTrue(
        state().tree().find(start.path()).children().isEmpty(), "the container can be collected");
    submit(new Change.Delete(start.path()));
    assertNull(state().tree().find(start.path()));
    assertFalse(enter(session(), 2).open());
    assertTrue(enter(session(), 2).open());
  }

  @Test
  void needsTheNamespaceAndTheSession() {
    Place elsewhere = DoubleBarriers.place("nowhere", "start");
    refused(ErrorCode.UNKNOWN_NAMESPACE, barriers.enter(elsewhere, session(), 2));
    refused(ErrorCode.UNKNOWN_NAMESPACE, barriers.leave(elsewhere, session(), 0));
    refused(ErrorCode.UNKNOWN_NAMESPACE, barriers.open(elsewhere));
    refusedWithoutSession(barriers.enter(start, 4_711, 2));
    assertEquals(List.of(), barrier().waiting());
  }
}
