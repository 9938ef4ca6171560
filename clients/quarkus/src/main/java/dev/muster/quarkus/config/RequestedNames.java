package dev.muster.quarkus.config;

import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.Priorities;
import jakarta.annotation.Priority;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the names that the application, its libraries and Quarkus have looked up, whether or not
 * they had a value. Thread-safe.
 */
final class RequestedNames {
  /** An application may build names from its input. Beyond the limit, all count as requested. */
  static final int NAMES_MAX = 50_000;

  private final Set<String> names = ConcurrentHashMap.newKeySet();

  /** The names that {@link #includes} has denied, and whose first request is therefore news. */
  private final Set<String> awaited = ConcurrentHashMap.newKeySet();

  private volatile Runnable listener = () -> {};

  ConfigSourceInterceptor interceptor() {
    return new Interceptor(this);
  }

  /**
   * Runs just before profiles are resolved. It thus also sees the names that an expression or a
   * fallback leads to, such as {@code stock/mp-rest/url}.
   */
  @Priority(Priorities.LIBRARY + 220)
  private record Interceptor(RequestedNames requested) implements ConfigSourceInterceptor {
    @Override
    public @Nullable ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
      requested.record(name);
      return context.proceed(name);
    }
  }

  private void record(String name) {
    if (names.contains(name)
        || names.size() >= NAMES_MAX
        || ConfigReads.isOwnRead()
        || (awaited.contains(name) && isDiagnostic())) {
      return;
    }
    names.add(name);
    if (awaited.remove(name)) {
      listener.run();
    }
  }

  /** Quarkus looks an unknown key up in order to warn about it. */
  private static boolean isDiagnostic() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(ReadSite.DIAGNOSTIC)));
  }

  /** Returns whether a name has been requested. If not, its first request runs the listener. */
  boolean includes(String name) {
    awaited.add(name); // Comes first, so that a concurrent request is either seen or announced.
    boolean isRequested = names.contains(name) || names.size() >= NAMES_MAX;
    if (isRequested) {
      awaited.remove(name);
    }
    return isRequested;
  }

  /** Sets the listener, and runs it at once if some name is still awaited. */
  void onFirstRequest(Runnable action) {
    listener = action;
    if (!awaited.isEmpty()) {
      action.run();
    }
  }

  Stream<String> stream() {
    return names.stream();
  }
}
