package dev.muster.boot;

import dev.muster.store.raft.log.DamagedLogException;
import dev.muster.store.raft.spi.Halt;
import io.quarkus.runtime.QuarkusBindException;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.config.ConfigValidationException;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Objects;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Reports a startup failure as one line with a fix, and an exit code. The stack trace is logged at
 * DEBUG, unless the failure is unexpected.
 */
final class StartFailures {
  /** The exit code for an invalid setting or a port in use (EX_CONFIG in sysexits.h). */
  static final int CONFIGURATION = 78;

  /** The exit code for an address that may appear later (EX_UNAVAILABLE). A restart can fix it. */
  static final int NO_NETWORK = 69;

  private static final int UNEXPECTED = 1;
  private static final Logger LOG = Logger.getLogger("muster");

  private StartFailures() {}

  /** Exits the process after Quarkus has stopped. The failure is null if the startup succeeded. */
  static void exit(int exitCode, @Nullable Throwable failure) {
    if (failure == null) {
      System.exit(exitCode);
      return;
    }
    CannotStartException known = find(failure);
    if (known == null) {
      LOG.errorf(failure, "This node cannot start because of an unexpected error");
      System.exit(UNEXPECTED);
    } else {
      LOG.errorf("This node cannot start (exit code %d): %s", known.exitCode(), known.getMessage());
      LOG.debugf(failure, "This node cannot start");
      System.exit(known.exitCode());
    }
  }

  /** Returns the cause that an operator can fix, or null if the failure is unexpected. */
  static @Nullable CannotStartException find(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CannotStartException known) {
        return known;
      }
      if (cause instanceof QuarkusBindException http) {
        return httpPortInUse(http.getHost(), http.getPort(), http);
      }
      if (cause instanceof ConfigValidationException || cause instanceof ConfigurationException) {
        return invalidConfiguration(cause);
      }
      // Vert.x creates its cache there, and has no exception class for a failure.
      if (String.valueOf(cause.getMessage()).contains("vertx-cache")) {
        return new CannotStartException(
            ("Cannot write to the temporary directory %s (%s). Mount a writable volume there,"
                    + " or set java.io.tmpdir to another directory.")
                .formatted(System.getProperty("java.io.tmpdir"), oneLine(cause)),
            cause);
      }
      // Quarkus has no exception class for an HTTPS certificate or key that it cannot load.
      if (String.valueOf(cause.getMessage()).startsWith("Invalid key/certificate pair")) {
        return invalidConfiguration(
            "Cannot load the HTTPS certificate and its key: "
                + Objects.requireNonNullElse(cause.getCause(), cause).getMessage());
      }
    }
    return null;
  }

  static CannotStartException invalidConfiguration(Throwable cause) {
    return new CannotStartException("Invalid configuration: " + oneLine(cause), cause);
  }

  static CannotStartException invalidConfiguration(String problem) {
    return invalidConfiguration(new IllegalArgumentException(problem));
  }

  static CannotStartException noAddress(String host, String settings, Throwable cause) {
    return new CannotStartException(
        NO_NETWORK,
        ("This host has no address for %s (%s). Start the node again once the network and DNS are"
                + " up, or correct %s.")
            .formatted(host, oneLine(cause), settings),
        cause);
  }

  static CannotStartException httpPortInUse(String host, int port, Throwable cause) {
    return new CannotStartException(
        ("Cannot listen for HTTP on %s:%s (%s). Stop the process that uses the port (see 'ss"
                + " -ltnp'), or change quarkus.http.port or quarkus.http.host.")
            .formatted(host, port, oneLine(cause)),
        cause);
  }

  static CannotStartException raftPortInUse(String endpoint, Throwable cause, Throwable failure) {
    return new CannotStartException(
        ("Cannot listen for cluster members on %s (%s). Stop the process that uses the port "
                + "(see 'ss -ltnp'), or correct muster.cluster.members (on all nodes) or "
                + "muster.cluster.bind-address.")
            .formatted(endpoint, oneLine(cause)),
        failure);
  }

  /**
   * Explains why the Raft log could not be opened or the cluster could not be joined.
   *
   * @param endpoint the host and port of the cluster port
   */
  static CannotStartException storeFailure(Exception failure, Path directory, String endpoint) {
    if (failure instanceof IllegalArgumentException) { // The message names the invalid setting.
      return new CannotStartException(oneLine(failure), failure);
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof DamagedLogException) {
        return new CannotStartException(Halt.Reason.UNREADABLE.exitCode(), oneLine(cause), failure);
      }
      if (cause instanceof BindException
          || String.valueOf(cause.getMessage()).contains("port to bind")) {
        return raftPortInUse(endpoint, cause, failure);
      }
      if (cause instanceof FileSystemException) {
        return new CannotStartException(
            ("Cannot use the data directory %s (%s: %s). Give the server's user write "
                    + "permission, or change muster.data.dir.")
                .formatted(directory, cause.getClass().getSimpleName(), oneLine(cause)),
            failure);
      }
    }
    if (failure instanceof IOException) {
      return new CannotStartException(
          Halt.Reason.DISK.exitCode(),
          "Cannot read or write %s (%s). Check the disk, then restart the node."
              .formatted(directory, failure),
          failure);
    }
    return failure instanceof IllegalStateException
        ? new CannotStartException(oneLine(failure), failure)
        : new CannotStartException(UNEXPECTED, String.valueOf(failure), failure);
  }

  static String oneLine(Throwable failure) {
    return String.valueOf(failure.getMessage()).strip().replaceAll("\\s*\\R\\s*", " ");
  }
}
