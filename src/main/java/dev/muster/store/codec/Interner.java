package dev.muster.store.codec;

import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Decodes small immutable values that recur, such as paths and attributes, to one shared instance.
 * The tree and the watch history would otherwise retain a copy for every write. Each hash slot
 * holds only its latest value, so memory is bounded and a miss is cheap. Thread-safe.
 */
final class Interner<T> implements Wire<T> {
  private static final int SLOTS = 4_096;
  private static final int ENCODED_BYTES_MAX = 128;

  private final Wire<T> wire;
  private final AtomicReferenceArray<T> slots = new AtomicReferenceArray<>(SLOTS);

  Interner(Wire<T> wire) {
    this.wire = wire;
  }

  @Override
  public void write(Output out, T value) {
    wire.write(out, value);
  }

  @Override
  public T read(Input in) {
    int before = in.remaining();
    T value = wire.read(in);
    if (before - in.remaining() > ENCODED_BYTES_MAX) {
      return value;
    }
    int hash = value.hashCode();
    int slot = (hash ^ (hash >>> 16)) & (SLOTS - 1);
    T known = slots.getAcquire(slot);
    if (known != null && known.equals(value)) {
      return known;
    }
    slots.setRelease(slot, value);
    return value;
  }
}
