package dev.muster.config.delivery;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists of paths that are waited for, and of what clients have there, so that a thousand instances
 * of an application, which all follow the same items, keep their names once, and their revisions
 * once while they are up to date. Bounded, and holds on to none of them: a list that is met while
 * nobody has it is a new one.
 */
public final class SharedPaths {
  private static final int LISTS_MAX = 1_024;

  private final AtomicReferenceArray<@Nullable WeakReference<String[]>> paths =
      new AtomicReferenceArray<>(LISTS_MAX);
  private final AtomicReferenceArray<@Nullable WeakReference<long[]>> revisions =
      new AtomicReferenceArray<>(LISTS_MAX);

  /** An array with the same texts: one that was given before, or this one. */
  String[] same(String[] given) {
    return same(paths, given, Arrays.hashCode(given), Arrays::equals);
  }

  /** An array with the same numbers: one that was given before, or this one. */
  long[] same(long[] given) {
    return same(revisions, given, Arrays.hashCode(given), Arrays::equals);
  }

  private static <T> T same(
      AtomicReferenceArray<@Nullable WeakReference<T>> slots,
      T given,
      int hash,
      BiPredicate<T, T> equal) {
    int slot = Math.floorMod(hash, LISTS_MAX);
    WeakReference<T> kept = slots.get(slot);
    T met = kept == null ? null : kept.get();
    if (met != null && equal.test(met, given)) {
      return met;
    }
    slots.set(slot, new WeakReference<>(given));
    return given;
  }
}
