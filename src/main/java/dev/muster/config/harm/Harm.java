package dev.muster.config.harm;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.muster.error.MusterException;
import dev.muster.store.core.Feature;
import dev.muster.store.core.State;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A way in which a change does harm. A caller who intends one allows it by its permanent name. */
public enum Harm {
  /** An application's configuration would fail, or a running process may not read it. */
  BREAK,

  /** A reader would lose a whole file that gives it values, or a host the folder that it syncs. */
  DROP,
  /** An item's content would be replaced with nothing, or would lose all of its keys. */
  EMPTY,
  /** Items that the change does not name would be deleted. */
  DELETE,
  /** One application's rollback would change a file that another one reads too. */
  SHARED,
  /** An earlier secret would return, or a configuration would lack one of its secret layers. */
  SECRET,
  /** Somebody else's rollout, or a value published since the change was written, would be lost. */
  OVERWRITE;

  @JsonValue
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Parses a list such as {@code break,empty}. Fails as the parameter {@code allow} would. */
  public static Set<Harm> parse(String names) {
    return names.isEmpty()
        ? Set.of()
        : sorted(
            Stream.of(names.split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .map(Harm::named)
                .toList());
  }

  private static Harm named(String name) {
    return Stream.of(values())
        .filter(harm -> harm.text().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(() ->
            MusterException.invalidParameter(
                "allow", "must name each harm, from " + join(List.of(values()))));
  }

  /** Returns the list that {@link #parse} reads. */
  public static String join(Collection<Harm> harms) {
    return harms.isEmpty()
        ? ""
        : String.join(",", harms.stream().sorted().map(Harm::text).toList());
  }

  /**
   * Returns whether all members know this harm. One that does not could not read a change that
   * allows it, so until then the harm is neither looked for nor stored.
   */
  public boolean isKnownIn(State state) {
    return this != DROP || state.settings().has(Feature.FULL_HISTORY);
  }

  /** Returns the harms of both sets. */
  public static Set<Harm> union(Set<Harm> first, Set<Harm> second) {
    return second.isEmpty()
        ? first
        : sorted(Stream.concat(first.stream(), second.stream()).toList());
  }

  /** Returns an unmodifiable set, in the order of the constants. */
  public static Set<Harm> sorted(Collection<Harm> harms) {
    return harms.isEmpty() ? Set.of() : Collections.unmodifiableSet(EnumSet.copyOf(harms));
  }

  /** Returns the names for a response, or null if there are none. */
  public static @Nullable List<String> names(Set<Harm> harms) {
    return harms.isEmpty() ? null : harms.stream().map(Harm::text).toList();
  }
}
