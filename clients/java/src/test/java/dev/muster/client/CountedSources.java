package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.client.FakeProvider.Behavior;
import java.net.URI;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;

/** Reads what a client would send in {@code Muster-Sources}. */
public final class CountedSources {
  private CountedSources() {}

  public static SourceCounter newCounter() {
    return new SourceCounter(() -> 0);
  }

  /** Refreshes the logging as a heartbeat does, and returns the entries for this moment. */
  public static List<String> of(SourceCounter counter) {
    Object snapshot = invoke(counter, "snapshot", invoke(counter, "refreshLogging"));
    String header = (String) invoke(snapshot, "header", List.of(snapshot));
    return header == null ? List.of() : List.of(header.split(" "));
  }

  /** A framework may count a call just after it has returned. */
  public static void await(SourceCounter counter, String entry) throws InterruptedException {
    Await.until(entry, () -> of(counter).contains(entry));
  }

  /**
   * Checks that a success, an error status and a lost connection are each sent and counted once,
   * and reach the caller unchanged.
   *
   * @param call posts "tea", and returns the response
   */
  public static void assertCallsCounted(
      SourceCounter counter,
      String client,
      Class<? extends Exception> failure,
      Function<URI, String> call)
      throws Exception {
    for (Behavior behavior : List.of(Behavior.ECHO, Behavior.ERROR, Behavior.DISCONNECT)) {
      try (FakeProvider provider = new FakeProvider(behavior)) {
        if (behavior == Behavior.ECHO) {
          assertEquals("tea", call.apply(provider.uri()));
        } else {
          assertThrows(failure, () -> call.apply(provider.uri()));
        }
        assertEquals(1, provider.requests(), client);
      }
    }
    await(counter, "call:" + client + "=2/3");
  }

  /** Uses reflection, because Quarkus gives this class another loader than the client. */
  private static Object invoke(Object target, String name, Object... arguments) {
    var method =
        Stream.of(target.getClass().getDeclaredMethods())
            .filter(each -> each.getName().equals(name))
            .findAny()
            .orElseThrow();
    return ReflectionSupport.invokeMethod(method, target, arguments);
  }
}
