package dev.muster.format.parse;

import dev.muster.format.SourceText;
import dev.muster.store.memory.Heap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Limits the total length of the texts being parsed at once, to bound memory. Callers may block.
 */
final class ParseLimit {
  /** Shorter texts never wait, because event loops parse them. */
  private static final int EXEMPT_CHARS = 32 << 10;

  private static final Semaphore CHAR_PERMITS = new Semaphore(Heap.PARSING_CHARS, true);

  private ParseLimit() {}

  static <T> T call(SourceText source, Supplier<T> parse) {
    int length = source.text().length();
    if (length <= EXEMPT_CHARS) {
      return parse.get();
    }
    int permits = Math.min(length, Heap.PARSING_CHARS);
    CHAR_PERMITS.acquireUninterruptibly(permits);
    try {
      return parse.get();
    } finally {
      CHAR_PERMITS.release(permits);
    }
  }
}
