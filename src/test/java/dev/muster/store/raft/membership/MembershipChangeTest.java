package dev.muster.store.raft.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.store.raft.membership.MembershipChange.ChangeType;
import dev.muster.store.replicated.MembershipException;
import dev.muster.store.replicated.MembershipException.Reason;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MembershipChangeTest {
  private static final Configuration CLUSTER =
      Configuration.decode(
          "version=2 VOTER:a@a:1 VOTER:b@b:1 VOTER:c@c:1 LEARNER:l@l:1 REPLICA:r@[::1]:1");

  private static Set<String> names(String letters) {
    return Set.of(letters.split(""));
  }

  @ParameterizedTest
  @CsvSource({
    "ADD_LEARNER, 'x y', h:1, abc, INVALID",
    "ADD_LEARNER, x, h, abc, INVALID",
    "ADD_LEARNER, x, h:65536, abc, INVALID",
    "ADD_LEARNER, x, 'h,i:1', abc, INVALID",
    "ADD_LEARNER, a, h:1, abc, DUPLICATE_MEMBER",
    "ADD_REPLICA, x, [::1]:1, abc, DUPLICATE_MEMBER",
    "PROMOTE, x, '', abc, UNKNOWN_MEMBER",
    "PROMOTE, r, '', abcr, WRONG_ROLE",
    "PROMOTE, l, '', abc, NOT_CAUGHT_UP",
    "PROMOTE, l, '', al, QUORUM_AT_RISK",
    "REMOVE, b, '', ablr, QUORUM_AT_RISK",
    "REMOVE, a, '', ab, QUORUM_AT_RISK",
    "PROMOTE_REPLACEMENT, l, b, abl, QUORUM_AT_RISK",
    "PROMOTE_REPLACEMENT, l, r, abclr, WRONG_ROLE",
    "PROMOTE_REPLACEMENT, a, a, abc, INVALID",
    "TRANSFER, l, '', abcl, WRONG_ROLE",
    "TRANSFER, c, '', ab, NOT_CAUGHT_UP"
  })
  void rejects(ChangeType kind, String name, String argument, String healthy, Reason reason) {
    MemberHealth health = new MemberHealth("a", names(healthy), names(healthy));
    assertEquals(
        reason,
        assertThrows(
                MembershipException.class,
                () -> new MembershipChange(kind, name, argument).checkHealth(CLUSTER, health))
            .reason());
  }

  @ParameterizedTest
  @CsvSource({
    "ADD_LEARNER, l, l:1, ab, 2, abc, a", "ADD_REPLICA, x, h:1, ab, 3, abc, a",
        "PROMOTE, b, '', ac, 2, abc, a", "PROMOTE_REPLACEMENT, l, c, abl, 3, abcl, a",
    "REMOVE, c, '', ab, 3, ab, a", "REMOVE, r, '', abr, 3, abc, a", "REMOVE, a, '', abc, 3, bc, b",
        "TRANSFER, '', '', ac, 2, abc, c"
  })
  void accepts(
      ChangeType kind,
      String name,
      String argument,
      String healthy,
      long version,
      String voters,
      String leader) {
    MemberHealth health = new MemberHealth("a", names(healthy), names(healthy));
    MembershipChange change = new MembershipChange(kind, name, argument);
    change.checkHealth(CLUSTER, health);
    assertEquals(version, change.applyTo(CLUSTER).version());
    assertEquals(voters, String.join("", change.applyTo(CLUSTER).voters()));
    assertEquals(leader, change.successor(CLUSTER, health));
  }

  @Test
  void onlyAReplacementMayExceedTheVoterLimit() {
    Configuration full =
        new MembershipChange(ChangeType.ADD_LEARNER, "l", "l:1")
            .applyTo(Configuration.initial(names("abcdefg"), name -> name + ":1"));
    MembershipChange promotion = new MembershipChange(ChangeType.PROMOTE, "l");
    assertEquals(
        Reason.TOO_MANY_MEMBERS,
        assertThrows(MembershipException.class, () -> promotion.applyTo(full)).reason());
    assertEquals(
        8,
        new MembershipChange(ChangeType.PROMOTE_REPLACEMENT, "l", "a")
            .applyTo(full)
            .voters()
            .size());
  }
}
