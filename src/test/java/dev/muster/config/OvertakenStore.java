package dev.muster.config;

import dev.muster.store.replicated.ReplicatedStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Deque;

/** What is decided through it is written after what somebody else does in between. */
public final class OvertakenStore {
  private OvertakenStore() {}

  /**
   * Creates a store in which other writes get ahead of each command.
   *
   * @param inBetween one is taken, and done, before each command
   */
  public static ReplicatedStore over(ReplicatedStore store, Deque<Runnable> inBetween) {
    return (ReplicatedStore)
        Proxy.newProxyInstance(
            ReplicatedStore.class.getClassLoader(),
            new Class<?>[] {ReplicatedStore.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("submit") && !inBetween.isEmpty()) {
                inBetween.remove().run();
              }
              try {
                return method.invoke(store, arguments);
              } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
              }
            });
  }
}
