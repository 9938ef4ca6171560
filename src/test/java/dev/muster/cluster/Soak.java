package dev.muster.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** The seed and size of fault tests. {@code -Psoak} selects the full size. */
public final class Soak {
  /** {@code -Dmuster.seed=N} selects other random choices. */
  public static final long SEED = Long.getLong("muster.seed", 1);

  private static final boolean IS_ON = Boolean.getBoolean("muster.soak");

  private Soak() {}

  /** Returns the count for a normal run or for a soak run. */
  public static int times(int normal, int soak) {
    return IS_ON ? soak : normal;
  }

  /** Returns the faults in an order that depends only on the seed. */
  public static <T> List<T> shuffled(List<T> faults) {
    List<T> shuffled = new ArrayList<>(faults);
    Collections.shuffle(shuffled, new Random(SEED));
    return shuffled;
  }
}
