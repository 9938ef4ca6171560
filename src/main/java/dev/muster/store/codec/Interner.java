package dev.muster.store.codec;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;

/**
 * Maps recurring encodings, such as those of folders and attributes, to one shared value. This
 * saves decoding them, and the tree and the watch history do not retain a copy for every write.
 * Each hash slot holds only its latest value, so memory is bounded. Thread-safe.
 */
final class Interner<T> {
  private static final int SLOTS = 4_096;
  private static final int ENCODED_BYTES_MAX = 128;

  private static final class Slot<T> {
    final byte[] encoded;
    final T value;

    Slot(byte[] encoded, T value) {
      this.encoded = encoded;
      this.value = value;
    }
  }

  private final AtomicReferenceArray<Slot<T>> slots = new AtomicReferenceArray<>(SLOTS);

  /** Returns the value of the bytes in a range, and decodes them unless it is known. */
  T get(byte[] buffer, int from, int to, Supplier<T> decode) {
    if (to - from > ENCODED_BYTES_MAX) {
      return decode.get();
    }
    int hash = 0;
    for (int i = from; i < to; i++) {
      hash = 31 * hash + buffer[i];
    }
    // Fibonacci hashing spreads names that differ only in a number.
    int index = (hash * 0x9E3779B9) >>> Integer.numberOfLeadingZeros(SLOTS - 1);
    Slot<T> slot = slots.getAcquire(index);
    if (slot == null || !Arrays.equals(slot.encoded, 0, slot.encoded.length, buffer, from, to)) {
      slot = new Slot<>(Arrays.copyOfRange(buffer, from, to), decode.get());
      slots.setRelease(index, slot);
    }
    return slot.value;
  }
}
