package dev.muster.config;

import dev.muster.store.replicated.ReplicatedStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Deque;

/** Wraps a store to simulate a concurrent write between planning a command and submitting it. */
public final class InterleavingStore {
  private InterleavingStore() {}

  /**
   * Returns the wrapped store.
   *
   * @param concurrentWrites the concurrent writes; the next one runs before each submitted command
   */
  public static ReplicatedStore wrap(ReplicatedStore store, Deque<Runnable> concurrentWrites) {
    return (ReplicatedStore)
        Proxy.newProxyInstance(
            ReplicatedStore.class.getClassLoader(),
            new Class<?>[] {ReplicatedStore.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("submit") && !concurrentWrites.isEmpty()) {
                concurrentWrites.remove().run();
              }
              try {
                return method.invoke(store, arguments);
              } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
              }
            });
  }
}
