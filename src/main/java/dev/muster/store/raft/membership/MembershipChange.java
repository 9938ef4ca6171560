package dev.muster.store.raft.membership;

import dev.muster.store.raft.membership.Configuration.Member;
import dev.muster.store.replicated.ClusterMembership.Role;
import dev.muster.store.replicated.MembershipException;
import dev.muster.store.replicated.MembershipException.Reason;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A request to the leader, with the rules for accepting it. It changes at most one member.
 *
 * @param name the member concerned; empty for a transfer to any voter
 * @param argument the address of an added member, or the voter to be replaced; otherwise empty
 */
public record MembershipChange(ChangeType kind, String name, String argument) {
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?:\\[[0-9A-Fa-f.]{0,4}:[0-9A-Fa-f:.]{1,44}]|[A-Za-z0-9._-]{1,253}):([1-9][0-9]{0,4})");

  /** The operation. Nodes exchange these names, so they are permanent. */
  public enum ChangeType {
    ADD_LEARNER,
    ADD_REPLICA,
    PROMOTE,
    /** The first half of a replacement: a promotion that may exceed the voter limit by one. */
    PROMOTE_REPLACEMENT,
    REMOVE,
    TRANSFER
  }

  public MembershipChange {
    if (kind != ChangeType.TRANSFER || !name.isEmpty()) {
      requireName(name);
    }
    if (kind == ChangeType.ADD_LEARNER || kind == ChangeType.ADD_REPLICA) {
      Matcher address = ADDRESS.matcher(argument);
      require(
          address.matches() && Integer.parseInt(address.group(1)) <= 65_535,
          Reason.INVALID,
          "A member's address must be host:port, with a port from 1 to 65535.");
    } else if (kind == ChangeType.PROMOTE_REPLACEMENT) {
      requireName(argument);
      require(!name.equals(argument), Reason.INVALID, "A member cannot replace itself.");
    }
  }

  public MembershipChange(ChangeType kind, String name) {
    this(kind, name, "");
  }

  /**
   * Returns the resulting configuration, which is the current one if no member changes.
   *
   * @throws MembershipException if the request does not fit the configuration
   */
  public Configuration applyTo(Configuration current) {
    return switch (kind) {
      case ADD_LEARNER -> add(current, new Member(Role.LEARNER, argument));
      case ADD_REPLICA -> add(current, new Member(Role.REPLICA, argument));
      case PROMOTE -> promote(current, Configuration.VOTERS_MAX);
      case PROMOTE_REPLACEMENT -> {
        requireVoter(current, argument);
        yield promote(current, Configuration.VOTERS_MAX + 1);
      }
      case REMOVE -> {
        if (find(current, name).role() == Role.VOTER) {
          requireSeveralVoters(current);
        }
        yield current.without(name);
      }
      case TRANSFER -> {
        if (name.isEmpty()) {
          requireSeveralVoters(current);
        } else {
          requireVoter(current, name);
        }
        yield current;
      }
    };
  }

  private Configuration add(Configuration current, Member added) {
    if (added.equals(current.members().get(name))) {
      return current;
    }
    require(!current.contains(name), Reason.DUPLICATE_MEMBER, name + " is already a member.");
    current
        .members()
        .forEach((other, member) -> {
          require(
              !member.address().equalsIgnoreCase(argument),
              Reason.DUPLICATE_MEMBER,
              other + " already has the address " + argument + ".");
        });
    require(
        current.members().size() < Configuration.MEMBERS_MAX,
        Reason.TOO_MANY_MEMBERS,
        "A cluster can have at most " + Configuration.MEMBERS_MAX + " members.");
    return current.with(name, added);
  }

  private Configuration promote(Configuration current, int votersMax) {
    Member member = find(current, name);
    if (member.role() == Role.VOTER) {
      return current;
    }
    require(
        member.role() == Role.LEARNER,
        Reason.WRONG_ROLE,
        name + " is a replica. Only learners can become voters.");
    require(
        current.voters().size() < votersMax,
        Reason.TOO_MANY_MEMBERS,
        "A cluster can have at most " + Configuration.VOTERS_MAX + " voters.");
    return current.with(name, new Member(Role.VOTER, member.address()));
  }

  /**
   * Checks that the cluster stays available after the change.
   *
   * @throws MembershipException if it might not; the result can change as members catch up
   */
  public void checkHealth(Configuration current, MemberHealth health) {
    Configuration next = applyTo(current);
    if (kind == ChangeType.TRANSFER) {
      requireHealthy(successor(current, health), health);
    } else if (next.equals(current)) {
      return;
    }
    if (next.isVoter(name)) {
      requireHealthy(name, health);
    }
    List<String> failed =
        next.voters().stream().filter(voter -> !health.healthy().contains(voter)).toList();
    boolean losesWorkingVoter =
        kind == ChangeType.REMOVE && current.isVoter(name) && health.reachable().contains(name);
    require(
        losesWorkingVoter ? failed.isEmpty() : next.isQuorum(health.healthy()),
        Reason.QUORUM_AT_RISK,
        "The change would endanger the quorum. First repair or remove the voters that are unreachable or catching up: "
            + String.join(", ", failed)
            + ".");
    if (kind == ChangeType.PROMOTE_REPLACEMENT) {
      new MembershipChange(ChangeType.REMOVE, argument).checkHealth(next, health);
    }
  }

  /** Returns the voter that has to lead for this request to succeed, often the current leader. */
  public String successor(Configuration current, MemberHealth health) {
    if (kind == ChangeType.TRANSFER && !name.isEmpty()) {
      return name;
    }
    if (kind != ChangeType.TRANSFER && applyTo(current).isVoter(health.leader())) {
      return health.leader();
    }
    return current.voters().stream()
        .filter(voter -> !voter.equals(health.leader()) && health.healthy().contains(voter))
        .findFirst()
        .orElseThrow(
            () -> new MembershipException(Reason.NOT_CAUGHT_UP, "No other voter is up to date."));
  }

  private static Member find(Configuration current, String name) {
    Member member = current.members().get(name);
    if (member == null) {
      throw new MembershipException(Reason.UNKNOWN_MEMBER, name + " is not a member.");
    }
    return member;
  }

  private static void requireName(String name) {
    require(
        name.matches(Configuration.NAME_PATTERN),
        Reason.INVALID,
        "A member's name must be 1 to 64 characters from A-Z a-z 0-9 . _ -");
  }

  private static void requireVoter(Configuration current, String name) {
    require(find(current, name).role() == Role.VOTER, Reason.WRONG_ROLE, name + " is not a voter.");
  }

  private static void requireSeveralVoters(Configuration current) {
    require(
        current.voters().size() > 1,
        Reason.LAST_VOTER,
        "The cluster has only one voter. Add another voter first.");
  }

  private static void requireHealthy(String name, MemberHealth health) {
    require(
        health.healthy().contains(name),
        Reason.NOT_CAUGHT_UP,
        name + (health.reachable().contains(name) ? " is still catching up." : " is unreachable."));
  }

  private static void require(boolean condition, Reason reason, String message) {
    if (!condition) {
      throw new MembershipException(reason, message);
    }
  }
}
