package dev.muster.discovery;

import dev.muster.store.core.Bytes;

/**
 * Rendezvous hashing (Thaler and Ravishankar, "Using name-based mappings to increase hit rates",
 * 1998). Each pair of a key and a candidate has a score, and the key picks the highest. Adding or
 * removing a candidate moves only that candidate's keys.
 *
 * <p>The results must be the same on every node and in every release.
 */
public final class RendezvousHash {
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private RendezvousHash() {}

  /**
   * Returns a score that tends to grow with the weight (Schindelhauer and Schomaker, "Weighted
   * distributed hash tables", 2005). A candidate of weight 0 scores 0 and ranks last.
   */
  public static double score(String key, String candidate, int weight) {
    // 53 bits, as many as a double holds, strictly between 0 and 1.
    double unit = ((hash(key, candidate) >>> 11) + 0.5) * 0x1.0p-53;
    return weight == 0 ? 0 : weight / -StrictMath.log(unit);
  }

  public static long combine(long key, long candidate) {
    return mix(key ^ candidate);
  }

  /** Returns the 64-bit FNV-1a hash, mixed so that similar names differ in all bits. */
  public static long hash(String... names) {
    long hash = FNV_OFFSET;
    for (int i = 0; i < names.length; i++) {
      if (i > 0) {
        hash = (hash ^ 0xff) * FNV_PRIME; // A separator that never occurs in UTF-8.
      }
      for (byte b : Bytes.utf8(names[i]).array()) {
        hash = (hash ^ (b & 0xff)) * FNV_PRIME;
      }
    }
    return mix(hash);
  }

  /** Applies the finalizer of MurmurHash3. */
  private static long mix(long value) {
    long hash = value;
    hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
    hash = (hash ^ (hash >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return hash ^ (hash >>> 33);
  }
}
