package dev.muster.access.permission;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/** Permission to use one or more verbs on an address and everything below it. */
public record Grant(Set<Verb> verbs, Address on) {
  public Grant {
    verbs = Collections.unmodifiableSet(EnumSet.copyOf(verbs));
  }

  public static Grant of(Collection<Verb> verbs, Address on) {
    return new Grant(Set.copyOf(verbs), on);
  }

  public boolean allows(Verb verb, Address address) {
    return verbs.contains(verb) && on.covers(address);
  }

  /** Returns whether the verb is granted on the address or on anything below it. */
  public boolean allowsAtOrBelow(Verb verb, Address address) {
    return verbs.contains(verb) && on.overlaps(address);
  }

  /** Returns the stored form: the comma-separated verbs, a space and the address. */
  public String toLine() {
    return verbs.stream().map(Verb::text).collect(Collectors.joining(",")) + ' ' + on;
  }

  /** Parses the result of {@link #toLine}. */
  public static Grant parseLine(String line) {
    int space = line.indexOf(' ');
    return of(
        Arrays.stream(line.substring(0, space).split(","))
            .map(text -> Verb.of(text).orElseThrow())
            .toList(),
        Address.parse(line.substring(space + 1)));
  }
}
