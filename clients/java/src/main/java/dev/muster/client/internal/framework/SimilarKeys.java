package dev.muster.client.internal.framework;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Finds the key that a misspelt or wrongly indented one was probably meant to be. */
public final class SimilarKeys {
  private static final int TYPOS_MAX = 2;

  /** A short key tolerates fewer typing errors, or it would resemble unrelated ones. */
  private static final int LETTERS_PER_TYPO = 6;

  /** The distance of a key that has one segment more or less. */
  private static final int MISPLACED = TYPOS_MAX + 1;

  private static final int UNRELATED = MISPLACED + 1;

  /** Bounds the time of a search. Further keys get no suggestion. */
  private static final int COMPARISONS_MAX = 1_000_000;

  /** A Quarkus profile, and all punctuation but dots. */
  private static final Pattern IGNORED = Pattern.compile("^%[^.]*\\.|[^\\p{L}\\p{N}.]");

  private SimilarKeys() {}

  /**
   * Maps each unread key to the most similar known one, or to an empty string if none is similar.
   *
   * @param known the keys that the application reads, whether or not they have a value
   */
  public static Map<String, String> suggest(Collection<String> unread, Collection<String> known) {
    if (unread.isEmpty()) {
      return Map.of();
    }
    List<Key> candidates = known.stream().sorted().map(Key::of).toList();
    Map<String, String> similar = new HashMap<>();
    for (String key : unread) {
      boolean isAffordable = (long) similar.size() * candidates.size() < COMPARISONS_MAX;
      similar.put(key, isAffordable ? closest(Key.of(key), candidates) : "");
    }
    return Collections.unmodifiableMap(similar);
  }

  private static String closest(Key key, List<Key> candidates) {
    String closest = "";
    int least = UNRELATED;
    for (Key candidate : candidates) {
      int distance = key.distanceTo(candidate);
      boolean winsTie =
          distance == least
              && distance < UNRELATED
              && key.commonPrefix(candidate.name) > key.commonPrefix(closest);
      if ((distance < least || winsTie) && !candidate.name.equals(key.name)) {
        closest = candidate.name;
        least = distance;
      }
    }
    return closest;
  }

  private record Key(String name, List<String> segments, String letters) {
    static Key of(String name) {
      String plain = IGNORED.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
      return new Key(name, List.of(plain.split("\\.", -1)), plain.replace(".", ""));
    }

    int commonPrefix(String other) {
      int mismatch = Arrays.mismatch(name.toCharArray(), other.toCharArray());
      return mismatch < 0 ? name.length() : mismatch;
    }

    int distanceTo(Key other) {
      int allowed = Math.min(TYPOS_MAX, letters.length() / LETTERS_PER_TYPO);
      for (int typos = 0; typos <= allowed; typos++) {
        if (isWithin(typos, letters, 0, other.letters, 0)) {
          return typos;
        }
      }
      return addsParentTo(other) || other.addsParentTo(this) ? MISPLACED : UNRELATED;
    }

    /** Returns whether this is the other key with one more segment anywhere before its last. */
    private boolean addsParentTo(Key other) {
      int size = other.segments.size();
      if (size < 2 || segments.size() != size + 1) {
        return false;
      }
      int extra = 0;
      while (extra < size - 1 && segments.get(extra).equals(other.segments.get(extra))) {
        extra++;
      }
      return segments.subList(extra + 1, size + 1).equals(other.segments.subList(extra, size));
    }
  }

  /** Returns whether two texts, from the given offsets on, are at most so many edits apart. */
  private static boolean isWithin(int edits, String a, int i, String b, int j) {
    if (Math.abs((a.length() - i) - (b.length() - j)) > edits) {
      return false;
    }
    while (i < a.length() && j < b.length() && a.charAt(i) == b.charAt(j)) {
      i++;
      j++;
    }
    if (i == a.length() || j == b.length()) {
      return true;
    }
    boolean isSwap = a.regionMatches(i, b, j + 1, 1) && a.regionMatches(i + 1, b, j, 1);
    int replaced = isSwap ? 2 : 1;
    return isWithin(edits - 1, a, i + replaced, b, j + replaced)
        || isWithin(edits - 1, a, i + 1, b, j)
        || isWithin(edits - 1, a, i, b, j + 1);
  }
}
