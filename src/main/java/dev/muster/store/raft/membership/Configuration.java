package dev.muster.store.raft.membership;

import dev.muster.store.replicated.ClusterMembership.Role;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The members of a cluster with their roles and addresses.
 *
 * @param version the number of changes so far; version 0 comes from the settings
 */
public record Configuration(long version, SortedMap<String, Member> members) {
  /** The configuration of a node that has not been added to a cluster yet. */
  public static final Configuration NONE = new Configuration(-1, new TreeMap<>());

  public static final String NAME_PATTERN = "[A-Za-z0-9._-]{1,64}";
  public static final int VOTERS_MAX = 7;
  public static final int MEMBERS_MAX = 16;

  private static final String PREFIX = "version=";
  private static final Pattern MEMBER = Pattern.compile("([A-Z]+):(" + NAME_PATTERN + ")@(.*)");

  /**
   * A member's role and cluster port.
   *
   * @param address {@code host:port}, or empty for a single node without a cluster port
   */
  public record Member(Role role, String address) {}

  public Configuration {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
  }

  /** Returns version 0, in which every member votes. */
  public static Configuration initial(Collection<String> names, UnaryOperator<String> addressOf) {
    SortedMap<String, Member> members = new TreeMap<>();
    names.forEach(name -> members.put(name, new Member(Role.VOTER, addressOf.apply(name))));
    return new Configuration(0, members);
  }

  public boolean contains(String name) {
    return members.containsKey(name);
  }

  public boolean isVoter(String name) {
    Member member = members.get(name);
    return member != null && member.role == Role.VOTER;
  }

  public List<String> voters() {
    return members.keySet().stream().filter(this::isVoter).toList();
  }

  public boolean isQuorum(Collection<String> names) {
    int margin = 0;
    for (String member : members.keySet()) {
      if (isVoter(member)) {
        margin += names.contains(member) ? 1 : -1;
      }
    }
    return margin > 0;
  }

  /**
   * Returns whether the named node has been removed, given that this configuration is committed.
   */
  public boolean excludes(String name) {
    return version > 0 && !contains(name);
  }

  Configuration with(String name, Member member) {
    SortedMap<String, Member> next = new TreeMap<>(members);
    next.put(name, member);
    return new Configuration(version + 1, next);
  }

  Configuration without(String name) {
    SortedMap<String, Member> next = new TreeMap<>(members);
    next.remove(name);
    return new Configuration(version + 1, next);
  }

  /**
   * Returns the permanent text form, such as {@code version=1 VOTER:a@h1:7800 LEARNER:b@h2:7800}.
   */
  public String encode() {
    StringBuilder text = new StringBuilder(PREFIX).append(version);
    members.forEach(
        (name, member) -> text.append(" " + member.role + ":" + name + "@" + member.address));
    return text.toString();
  }

  /**
   * Parses the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static Configuration decode(String text) {
    if (!text.startsWith(PREFIX)) {
      throw new IllegalArgumentException("Malformed member list '" + text + "'");
    }
    String[] words = text.substring(PREFIX.length()).split(" ", -1);
    SortedMap<String, Member> members = new TreeMap<>();
    for (int i = 1; i < words.length; i++) {
      Matcher member = MEMBER.matcher(words[i]);
      if (!member.matches()) {
        throw new IllegalArgumentException("Malformed member '" + words[i] + "'");
      }
      members.put(member.group(2), new Member(Role.valueOf(member.group(1)), member.group(3)));
    }
    return new Configuration(Long.parseLong(words[0]), members);
  }
}
