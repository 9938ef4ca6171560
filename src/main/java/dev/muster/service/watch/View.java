package dev.muster.service.watch;

import dev.muster.store.hash.Sha256;
import java.lang.ref.WeakReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One result of a query. All callers that get this result find the same view in {@link Views}, so
 * it is evaluated and encoded once. Thread-safe.
 */
public class View {
  /** The encoded result, for as long as {@link Views} or a response holds it. */
  volatile @Nullable WeakReference<byte[]> body;

  private volatile byte @Nullable [] digest;

  /** Estimates the memory of this view, without its body. */
  protected int weightBytes() {
    return 256;
  }

  /** Returns whether the body has a secret, and so may stay in memory only briefly. */
  protected boolean isSecret() {
    return false;
  }

  /** Returns the digest of the result's fingerprint, which is computed once. */
  final byte[] digest(Supplier<byte[]> fingerprint) {
    byte[] known = digest;
    if (known == null) {
      known = Sha256.of(fingerprint.get());
      digest = known;
    }
    return known;
  }

  final boolean hasDigest() {
    return digest != null;
  }
}
