package dev.muster.config.secret;

import org.jspecify.annotations.Nullable;

/** One master key, held in memory or by an external key service. */
interface MasterKey {
  byte[] wrap(byte[] dataKey, byte[] context);

  /** Returns the data key, or null if it was wrapped with another key or context. */
  byte @Nullable [] unwrap(byte[] wrapped, byte[] context);
}
