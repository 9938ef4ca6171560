package dev.muster.store.tree;

import dev.muster.store.core.Path;
import java.util.Set;

/**
 * The top-level branches that services manage. Raw writes could corrupt them; reads are allowed.
 */
public final class ReservedBranches {
  private static final Set<String> RESERVED = Set.of("config", "history", "services", "muster");

  private ReservedBranches() {}

  public static boolean isReserved(Path path) {
    return !path.isRoot() && RESERVED.contains(path.segment(0));
  }
}
