package dev.muster.client.internal.framework;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Finds the name of this host, with which the default name of a client starts. */
public final class HostName {
  private static final String UNKNOWN = "java";
  private static final long LOOKUP_MILLIS_MAX = 500;

  private HostName() {}

  /**
   * Returns the name from the environment or, because shells and systemd do not export it, from the
   * operating system. Returns {@code java} if neither tells it.
   */
  public static String find() {
    return variable("HOSTNAME")
        .or(() -> variable("COMPUTERNAME"))
        .or(HostName::ofLinux)
        .orElseGet(() ->
            CompletableFuture.supplyAsync(HostName::lookUp)
                .completeOnTimeout(UNKNOWN, LOOKUP_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .join());
  }

  private static Optional<String> variable(String name) {
    return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isBlank());
  }

  private static Optional<String> ofLinux() {
    try {
      // A kernel without a name says "(none)".
      return Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).stream()
          .filter(name -> name.matches("\\p{Alnum}.*"))
          .findFirst();
    } catch (IOException notLinux) {
      return Optional.empty();
    }
  }

  /** The JDK also resolves the name, which can take seconds without DNS. */
  private static String lookUp() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return UNKNOWN;
    }
  }
}
