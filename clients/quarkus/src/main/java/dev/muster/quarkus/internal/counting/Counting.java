package dev.muster.quarkus.internal.counting;

import dev.muster.client.RequestCounter;
import dev.muster.quarkus.Classpath;
import dev.muster.quarkus.internal.ApplicationStart;
import org.eclipse.microprofile.config.Config;
import org.jspecify.annotations.Nullable;

/** Connects the hooks that count to the running application's client. */
public final class Counting {
  private static volatile @Nullable Counting running;

  private final RequestCounter counter;
  private final LoggedErrors errors;

  private Counting(RequestCounter counter) {
    this.counter = counter;
    this.errors = new LoggedErrors(counter.sources());
  }

  /** Counts requests from now on, and errors and calls once the application has started. */
  public static synchronized void start(RequestCounter counter, Config config) {
    stop();
    Counting counting = new Counting(counter);
    running = counting;
    if (Classpath.HAS_HTTP) {
      CountingHandler.install(counter, config);
    }
    var unused = ApplicationStart.completion().thenRun(() -> startSources(counting));
  }

  private static synchronized void startSources(Counting counting) {
    if (counting.equals(running)) {
      counting.counter.sources().start(counting.errors);
    }
  }

  /** Removes the log handler, since the loggers outlive an application in dev mode. */
  public static synchronized void stop() {
    Counting counting = running;
    running = null;
    if (counting != null) {
      counting.counter.sources().stop();
      counting.errors.detach();
    }
  }

  /** Returns the counter for the hooks that Quarkus creates, or null if nothing is counted. */
  static @Nullable RequestCounter counter() {
    Counting counting = running;
    return counting == null ? null : counting.counter;
  }
}
