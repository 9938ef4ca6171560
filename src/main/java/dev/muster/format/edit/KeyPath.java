package dev.muster.format.edit;

import dev.muster.format.PropertyKey;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Member;
import dev.muster.format.Value.Sequence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of looking up a dotted key in a tree whose names may contain dots. If the key exists
 * in both nested and dotted form, the later one wins, as in {@code PropertyView}.
 *
 * @param steps the member names and list indexes that were followed from the root
 * @param last the deepest value that was reached
 * @param rest the unmatched suffix of the key; empty if the key was found
 */
record KeyPath(List<Object> steps, Value last, String rest) {
  static KeyPath resolve(Value root, String key) {
    return walk(root, key, List.of());
  }

  boolean isFound() {
    return rest.isEmpty();
  }

  private static KeyPath walk(Value value, String rest, List<Object> steps) {
    KeyPath best = new KeyPath(steps, value, rest);
    if (rest.isEmpty()) {
      return best;
    }
    if (value instanceof Mapping mapping) {
      List<Map.Entry<String, Member>> members = new ArrayList<>(mapping.members().entrySet());
      Collections.reverse(members);
      for (Map.Entry<String, Member> member : members) {
        String remainder = stripSegment(rest, member.getKey());
        if (remainder != null) {
          best =
              betterMatch(
                  best, walk(member.getValue().value(), remainder, append(steps, member.getKey())));
        }
        if (best.isFound()) {
          return best;
        }
      }
    } else if (value instanceof Sequence sequence) {
      String step = rest.substring(0, rest.indexOf(']') + 1);
      int index = PropertyKey.index(step);
      String remainder = index < 0 ? null : stripSegment(rest, step);
      if (remainder != null && index < sequence.items().size()) {
        best =
            betterMatch(best, walk(sequence.items().get(index), remainder, append(steps, index)));
      }
    }
    return best;
  }

  /** Returns the rest of the key after a segment, or null if the key does not start with it. */
  private static @Nullable String stripSegment(String key, String name) {
    if (!key.startsWith(name) || name.isEmpty()) {
      return null;
    }
    String remainder = key.substring(name.length());
    if (remainder.isEmpty() || remainder.startsWith("[")) {
      return remainder;
    }
    boolean named =
        remainder.length() > 1 && remainder.charAt(0) == '.' && remainder.charAt(1) != '[';
    return named ? remainder.substring(1) : null;
  }

  private static KeyPath betterMatch(KeyPath one, KeyPath other) {
    if (other.isFound()) {
      return other;
    }
    boolean container = other.last() instanceof Mapping || other.last() instanceof Sequence;
    return container && other.rest().length() < one.rest().length() ? other : one;
  }

  private static List<Object> append(List<Object> steps, Object step) {
    return Stream.concat(steps.stream(), Stream.of(step)).toList();
  }
}
