package dev.muster.cli.process;

import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;

/**
 * Handles signals until it is closed. The JDK's only API for that is {@code sun.misc.Signal}, whose
 * direct use causes a compiler warning that cannot be suppressed.
 */
public final class SignalHandlers implements AutoCloseable {
  private static final String SIGNAL = "sun.misc.Signal";
  private static final String HANDLER = "sun.misc.SignalHandler";

  private final Map<String, Object> replaced = new HashMap<>();

  /** Runs an action for a signal such as {@code USR1}, if the runtime permits it. */
  public void add(String name, Runnable action) {
    try {
      Object handler =
          Proxy.newProxyInstance(
              SignalHandlers.class.getClassLoader(),
              new Class<?>[] {Class.forName(HANDLER)},
              (proxy, method, arguments) -> {
                if (method.getDeclaringClass() == Object.class) {
                  return method.invoke(action, arguments);
                }
                action.run();
                return null;
              });
      replaced.put(name, replace(name, handler));
    } catch (ReflectiveOperationException unavailable) {
      // Windows lacks most signals, and a JVM keeps SIGQUIT for its thread dump.
    }
  }

  /** Installs a handler, and returns the previous one. */
  private static Object replace(String name, Object handler) throws ReflectiveOperationException {
    Class<?> signal = Class.forName(SIGNAL);
    return signal
        .getMethod("handle", signal, Class.forName(HANDLER))
        .invoke(null, signal.getConstructor(String.class).newInstance(name), handler);
  }

  @Override
  public void close() {
    try {
      for (var previous : replaced.entrySet()) {
        replace(previous.getKey(), previous.getValue());
      }
    } catch (ReflectiveOperationException refused) {
      // The handlers then stay until the process ends.
    }
  }
}
