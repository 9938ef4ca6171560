package dev.muster.service.discovery;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.store.core.Node;
import dev.muster.store.memory.Heap;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Caches what adapters derive from single instances, so that a change to a large service encodes
 * only the instances that changed. An entry lives until its instance changes. Thread-safe.
 */
public final class InstanceParts {
  /** Allows an instance to be listed by every protocol at once. */
  static final int PARTS_PER_INSTANCE_MAX = 10;

  /** Roughly the heap that a part needs besides its value. */
  private static final int PART_OVERHEAD_BYTES = 160;

  private record Part(String key, Object variant, Object value, int bytes) {}

  private static final Cache<Node, List<Part>> PARTS =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumWeight(Heap.INSTANCE_CACHE_BYTES)
          .weigher((Node node, List<Part> parts) -> parts.stream().mapToInt(Part::bytes).sum())
          .build();

  private InstanceParts() {}

  /**
   * Returns a value that depends only on the instance and the key. It must not refer to the view.
   *
   * @param key names the format, and thereby the type, and any other inputs
   * @param bytes estimates the value's heap
   */
  @SuppressWarnings("unchecked") // Equal keys have values of the same type.
  public static <T> T get(
      InstanceView view, String key, Supplier<T> build, ToIntFunction<T> bytes) {
    List<Part> parts = Objects.requireNonNullElse(PARTS.getIfPresent(view.node()), List.of());
    Object variant = view.variant();
    for (Part part : parts) {
      if (part.key.equals(key) && part.variant.equals(variant)) {
        return (T) part.value;
      }
    }
    T value = build.get();
    var added =
        new Part(key, variant, value, PART_OVERHEAD_BYTES + key.length() + bytes.applyAsInt(value));
    PARTS.put(
        view.node(),
        Stream.concat(Stream.of(added), parts.stream()).limit(PARTS_PER_INSTANCE_MAX).toList());
    return value;
  }

  /** Like {@link #get}, for an encoding. */
  public static byte[] encoded(InstanceView view, String key, Supplier<byte[]> encode) {
    return get(view, key, encode, encoded -> encoded.length);
  }

  /** Joins encoded elements into a JSON array, and skips empty ones. */
  public static byte[] jsonArray(Stream<byte[]> elements) {
    List<byte[]> present = elements.filter(element -> element.length > 0).toList();
    int commas = Math.max(0, present.size() - 1);
    var array =
        ByteBuffer.allocate(2 + commas + present.stream().mapToInt(each -> each.length).sum());
    array.put((byte) '[');
    for (byte[] element : present) {
      if (array.position() > 1) {
        array.put((byte) ',');
      }
      array.put(element);
    }
    return array.put((byte) ']').array();
  }
}
