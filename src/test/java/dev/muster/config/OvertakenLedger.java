package dev.muster.config;

import dev.muster.ledger.Ledger;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Deque;

/** What is decided through it is written after what somebody else does in between. */
public final class OvertakenLedger {
  private OvertakenLedger() {}

  /**
   * Creates a store in which other writes get ahead of each command.
   *
   * @param inBetween one is taken, and done, before each command
   */
  public static Ledger over(Ledger ledger, Deque<Runnable> inBetween) {
    return (Ledger)
        Proxy.newProxyInstance(
            Ledger.class.getClassLoader(),
            new Class<?>[] {Ledger.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("submit") && !inBetween.isEmpty()) {
                inBetween.remove().run();
              }
              try {
                return method.invoke(ledger, arguments);
              } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
              }
            });
  }
}
