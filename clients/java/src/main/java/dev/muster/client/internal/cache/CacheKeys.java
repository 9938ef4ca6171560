package dev.muster.client.internal.cache;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The key of the client's current credential, and the keys of its earlier ones that files may still
 * have. Thread-safe.
 */
final class CacheKeys {
  private final Supplier<String> credential;

  /** Newest first. */
  private final List<CacheKey> keys = new ArrayList<>();

  private String problem = "";

  /** Whether a key was ever needed, which it is not in a cache without secrets. */
  private boolean isUsed;

  /** The key of an earlier process counts as retired, unless the credential is still the same. */
  CacheKeys(Supplier<String> credential, @Nullable CacheKey inherited) {
    this.credential = credential;
    if (inherited != null) {
      keys.add(inherited);
    }
  }

  /** Reads the credential. While it is unreadable, as during its rotation, the last key stays. */
  synchronized void refresh() {
    try {
      String text = credential.get();
      if (text.isEmpty()) {
        problem = "it is empty";
        return;
      }
      CacheKey key = new CacheKey(text);
      keys.removeIf(key::isSameAs);
      keys.add(0, key);
    } catch (RuntimeException e) {
      problem = e.toString();
    }
  }

  /** Returns the key of the current credential. Fails if the credential was never readable. */
  synchronized CacheKey current() throws IOException {
    refresh();
    if (keys.isEmpty()) {
      throw new IOException("the credential that encrypts the cache is unusable: " + problem);
    }
    isUsed = true;
    return keys.get(0);
  }

  /** Returns the key that all encrypted files have, or null if there are none or several. */
  synchronized @Nullable CacheKey settled() {
    return isUsed && keys.size() == 1 ? keys.get(0) : null;
  }

  /** Returns the keys of the earlier credentials, as of the last refresh. */
  synchronized List<CacheKey> retired() {
    return keys.stream().skip(1).toList();
  }

  /** Drops keys that no file has any longer, except one that has become current again. */
  synchronized void forget(List<CacheKey> unused) {
    keys.subList(1, keys.size()).removeAll(unused);
  }

  /** Decrypts a file with the current key or a retired one. */
  byte[] decrypt(byte[] file) throws IOException {
    byte[] plain = decrypt(file, all());
    if (plain == null) {
      throw new IOException(
          "it is damaged, or was encrypted with another credential. A cache key file"
              + " (muster.cache-key-file or --cache-key-file) keeps the cache readable when the"
              + " credential changes");
    }
    return plain;
  }

  private synchronized List<CacheKey> all() throws IOException {
    current();
    return List.copyOf(keys);
  }

  static byte @Nullable [] decrypt(byte[] file, List<CacheKey> candidates) {
    for (CacheKey key : candidates) {
      byte[] plain = key.decrypt(file);
      if (plain != null) {
        return plain;
      }
    }
    return null;
  }
}
