package dev.muster.config.delivery;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.Arrays;

/**
 * Interns the arrays of paths and revisions that waiting polls hold, so that the instances of an
 * application share one copy. Entries are keyed by hash; a collision only loses the sharing.
 */
public final class SharedPaths {
  private static final int LISTS_MAX = 1_024;

  private final Cache<Integer, String[]> paths = newCache();
  private final Cache<Integer, long[]> revisions = newCache();

  String[] intern(String[] given) {
    String[] shared = paths.get(Arrays.hashCode(given), hash -> given);
    return Arrays.equals(shared, given) ? shared : given;
  }

  long[] intern(long[] given) {
    long[] shared = revisions.get(Arrays.hashCode(given), hash -> given);
    return Arrays.equals(shared, given) ? shared : given;
  }

  private static <T> Cache<Integer, T> newCache() {
    return Caffeine.newBuilder()
        .executor(Runnable::run)
        .weakValues()
        .maximumSize(LISTS_MAX)
        .build();
  }
}
