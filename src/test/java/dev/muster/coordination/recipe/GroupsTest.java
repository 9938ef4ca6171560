package dev.muster.coordination.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Limits;
import org.junit.jupiter.api.Test;

class GroupsTest extends RecipeFixture {
  private static final Bytes DATA = Bytes.utf8("{\"a\":1}");
  private final Groups groups = new Groups(writer);
  private final PrimitiveKey workers = Groups.key(NAMESPACE, "workers");

  @Test
  void joinsChangesAndLeaves() {
    long one = openSession();
    Groups.JoinResult joined = get(groups.join(workers, "w1", one, DATA));
    assertTrue(joined.created());
    long revision = state().revision();
    Groups.JoinResult again = get(groups.join(workers, "w1", one, DATA));
    assertFalse(again.created());
    assertEquals(joined.modifiedRevision(), again.modifiedRevision());
    assertEquals(revision, state().revision(), "joining is idempotent");
    Groups.JoinResult changed = get(groups.join(workers, "w1", one, Bytes.utf8("2")));
    assertTrue(changed.modifiedRevision() > joined.modifiedRevision());
    Groups.Member member = Groups.find(state(), workers, "w1");
    assertEquals(one, member.session());
    assertEquals("2", member.data().utf8());
    assertEquals(joined.modifiedRevision(), member.joinedRevision());
    get(groups.leave(workers, "w1", one));
    assertNull(Groups.find(state(), workers, "w1"));
    assertRejected(ErrorCode.UNKNOWN_MEMBER, groups.leave(workers, "w1", one));
  }

  @Test
  void reservesIdUntilSessionEnds() {
    long one = openSession();
    long two = openSession();
    get(groups.join(workers, "w1", one, DATA));
    assertEquals(
        "1",
        assertRejected(ErrorCode.MEMBER_TAKEN, groups.join(workers, "w1", two, DATA))
            .members()
            .get("session"));
    assertRejected(ErrorCode.MEMBER_TAKEN, groups.leave(workers, "w1", two));
    expire(one);
    assertTrue(get(groups.join(workers, "w1", two, DATA)).created());
    assertUnknownSession(groups.join(workers, "w2", one, DATA));
  }

  @Test
  void enforcesLimits() {
    long one = openSession();
    Bytes large = Bytes.wrap(new byte[CoordinationLimits.MEMBER_DATA_BYTES_MAX + 1]);
    assertThrows(LimitExceededException.class, () -> groups.join(workers, "w", one, large));
    assertTrue(CoordinationLimits.GROUP_MEMBERS_MAX <= Limits.SESSION_EPHEMERALS_MAX);
    for (int i = 0; i < CoordinationLimits.GROUP_MEMBERS_MAX; i++) {
      get(groups.join(workers, "w" + i, one, Bytes.EMPTY));
    }
    assertRejected(
        ErrorCode.TOO_MANY_MEMBERS, groups.join(workers, "one-more", openSession(), DATA));
    get(groups.join(workers, "w7", one, DATA));
  }

  @Test
  void requiresNamespace() {
    PrimitiveKey elsewhere = Groups.key("nowhere", "workers");
    assertRejected(ErrorCode.UNKNOWN_NAMESPACE, groups.join(elsewhere, "w1", openSession(), DATA));
    assertRejected(ErrorCode.UNKNOWN_NAMESPACE, groups.leave(elsewhere, "w1", openSession()));
  }
}
