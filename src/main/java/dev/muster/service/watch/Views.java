package dev.muster.service.watch;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import com.github.benmanes.caffeine.cache.Scheduler;
import com.github.benmanes.caffeine.cache.Ticker;
import dev.muster.service.RequestLimits;
import dev.muster.store.memory.Heap;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's shared {@link View}s and their encoded bodies, each within a memory budget.
 * Thread-safe.
 *
 * <p>A view without its body still tells a client that it is current. The next client that needs
 * the body builds it again. Concurrent misses each build it, so that an event loop never waits for
 * another thread; slow builds take turns in {@link SharedBuilds}.
 */
@Singleton
public class Views {
  /** Long enough for a change to reach a fleet. */
  public static final Duration SECRET_KEPT_FOR = Duration.ofSeconds(10);

  /** After the next publish, nobody asks for a body again. */
  public static final Duration BODY_KEPT_FOR = Duration.ofMinutes(1);

  /** Much longer than a poll waits. */
  private static final Duration UNUSED_KEPT_FOR = Duration.ofMinutes(10);

  /** One query has a view for each combination of canaries and rights that its callers have. */
  private static final int PER_KEY_MAX = 8;

  private final Cache<Object, List<View>> views;
  private final Cache<View, byte[]> bodies;

  @Inject
  public Views() {
    this(Ticker.systemTicker());
  }

  public Views(Ticker clock) {
    views =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .ticker(clock)
            .expireAfterAccess(UNUSED_KEPT_FOR)
            .maximumWeight(Heap.scaled(32 << 20))
            .weigher((Object key, List<View> all) -> all.stream().mapToInt(View::weightBytes).sum())
            .build();
    bodies =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .ticker(clock)
            .scheduler(Scheduler.systemScheduler())
            .expireAfter(
                Expiry.writing(
                    (View view, byte[] body) -> view.isSecret() ? SECRET_KEPT_FOR : BODY_KEPT_FOR))
            .maximumWeight(Math.min(RequestLimits.ENCODED_BYTES_MAX, Heap.RESPONSE_CACHE_BYTES))
            .weigher((View view, byte[] body) -> view.weightBytes() + body.length)
            .build();
  }

  /** Returns the views of a query, newest first. */
  public List<View> of(Object key) {
    List<View> all = views.getIfPresent(key);
    return all == null ? List.of() : all;
  }

  /** Shares a view, and forgets those of the same query that it replaces. */
  public void add(Object key, View view, Predicate<View> isReplaced) {
    views
        .asMap()
        .compute(
            key,
            (_, earlier) -> {
              List<View> all = new ArrayList<>(List.of(view));
              for (View each : earlier == null ? List.<View>of() : earlier) {
                if (all.size() == PER_KEY_MAX || isReplaced.test(each)) {
                  bodies.invalidate(each);
                } else {
                  all.add(each);
                }
              }
              return all;
            });
  }

  /** Returns a view's encoded result, or null if it must be built. */
  public byte @Nullable [] body(View view) {
    WeakReference<byte[]> body = view.body;
    return body == null ? bodies.getIfPresent(view) : body.get();
  }

  /**
   * Stores a view's encoded result, and returns it. A body that exceeds the budget is still shared
   * while a response holds it, unless it has a secret.
   */
  public byte[] keep(View view, byte[] body) {
    if (!view.isSecret()) {
      view.body = new WeakReference<>(body);
    }
    if (body.length <= RequestLimits.ENCODED_RESPONSE_BYTES_MAX) {
      bodies.put(view, body);
    }
    return body;
  }

  /**
   * Observes a result that is the same for all callers, and is encoded once.
   *
   * @param key identifies the query, including its path and its format
   * @param source the immutable object that the result derives from, such as a node. It is held
   *     weakly, and compared by identity
   * @param variant changes with any other data that the result depends on
   * @param isSlow whether encoding needs a worker
   */
  public Observation<byte[]> observe(
      String key,
      Object source,
      long variant,
      long version,
      boolean isSlow,
      Supplier<byte[]> encode) {
    View view = viewOf(key, source, variant);
    return Observation.of(version, () -> encoded(view, encode))
        .slowIf(isSlow && body(view) == null)
        .cachedAs(key)
        .in(view);
  }

  private View viewOf(String key, Object source, long variant) {
    for (View each : of(key)) {
      if (each instanceof OfSource view
          && view.variant == variant
          && view.source.refersTo(source)) {
        return view;
      }
    }
    var view = new OfSource(key, new WeakReference<>(source), variant);
    add(key, view, any -> true);
    return view;
  }

  /** Returns a result that is encoded once for each source. See {@link #observe}. */
  public byte[] encoded(String key, Object source, Supplier<byte[]> encode) {
    return encoded(viewOf(key, source, 0), encode);
  }

  private byte[] encoded(View view, Supplier<byte[]> encode) {
    byte[] body = body(view);
    return body != null ? body : keep(view, encode.get());
  }

  /**
   * Like {@link #encoded}, for an immutable value that each request builds anew. The value is
   * retained and compared with {@code equals}, and should be no larger than its encoding.
   */
  public byte[] encodedValue(String key, Object value, Supplier<byte[]> encode) {
    for (View each : of(key)) {
      if (each instanceof OfValue view && view.value.equals(value)) {
        return encoded(view, encode);
      }
    }
    byte[] body = encode.get();
    var view = new OfValue(value, key.length() + body.length);
    add(key, view, any -> true);
    return keep(view, body);
  }

  private static final class OfSource extends View {
    final int keyLength;
    final WeakReference<Object> source;
    final long variant;

    OfSource(String key, WeakReference<Object> source, long variant) {
      this.keyLength = key.length();
      this.source = source;
      this.variant = variant;
    }

    @Override
    protected int weightBytes() {
      return super.weightBytes() + keyLength;
    }
  }

  private static final class OfValue extends View {
    final Object value;
    final int valueBytes;

    OfValue(Object value, int valueBytes) {
      this.value = value;
      this.valueBytes = valueBytes;
    }

    @Override
    protected int weightBytes() {
      return super.weightBytes() + valueBytes;
    }
  }
}
