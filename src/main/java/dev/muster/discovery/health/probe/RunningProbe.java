package dev.muster.discovery.health.probe;

import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.CheckTlsSettings;
import dev.muster.outbound.PinnedAddress;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A probe in flight. It ends exactly once, with the first result or at its timeout, and then closes
 * its resources. Thread-safe.
 */
final class RunningProbe {
  /** A timer that is less late than this does not indicate a stall. */
  private static final long LATE_MILLIS_MIN = 100;

  private final Prober.Target target;
  private final CheckSpec spec;
  private final Vertx vertx;
  private final CompletableFuture<ProbeResult> result = new CompletableFuture<>();
  private final long startNanos = System.nanoTime();
  private final long timer;
  private volatile String stage = "waiting for its turn";
  private volatile @Nullable ProbeResult fallback;

  /** Guarded by this. Null once the probe has ended. */
  private @Nullable List<Runnable> cleanups = new ArrayList<>();

  /** Starts the timeout. */
  RunningProbe(Vertx vertx, Prober.Target target, CheckSpec spec) {
    this.vertx = vertx;
    this.target = target;
    this.spec = spec;
    this.fallback = new ProbeResult.Skipped("the node was too busy to start the probe");
    this.timer = vertx.setTimer(spec.settings().timeoutMillis(), id -> onTimeout());
    var _ =
        result.exceptionally(cancelled -> {
          close();
          return null;
        });
  }

  Prober.Target target() {
    return target;
  }

  CheckSpec spec() {
    return spec;
  }

  Vertx vertx() {
    return vertx;
  }

  CompletableFuture<ProbeResult> result() {
    return result;
  }

  int timeoutMillis() {
    return (int) spec.settings().timeoutMillis();
  }

  /** Marks the start of contact with the instance. From now on, a timeout is a failure. */
  void markStarted(String newStage) {
    stage = newStage;
    fallback = null;
  }

  /** Sets the stage that the output names if the probe fails or times out. */
  void setStage(String newStage) {
    stage = newStage;
  }

  /** Sets the result to use if the probe fails or times out. */
  void setFallback(ProbeResult fallbackResult) {
    fallback = fallbackResult;
  }

  boolean isDone() {
    return result.isDone();
  }

  /** Registers a cleanup for the end of the probe, or runs it now if the probe has ended. */
  void onFinish(Runnable cleanup) {
    synchronized (this) {
      if (cleanups != null) {
        cleanups.add(cleanup);
        return;
      }
    }
    cleanup.run();
  }

  void finish(ProbeResult probeResult) {
    if (close()) {
      result.complete(probeResult);
    }
  }

  /** Closes the probe's resources. Returns false if that has been done before. */
  private boolean close() {
    List<Runnable> toClose;
    synchronized (this) {
      toClose = cleanups;
      cleanups = null;
    }
    if (toClose == null) {
      return false;
    }
    vertx.cancelTimer(timer);
    toClose.forEach(Runnable::run);
    return true;
  }

  /** Ends the probe after a network or protocol error. */
  void fail(Throwable failure) {
    finishWithFailure(stage + ": " + describe(failure));
  }

  private void onTimeout() {
    finishWithFailure("no response within " + timeoutMillis() + " ms: " + stage);
  }

  private void finishWithFailure(String output) {
    ProbeResult known = fallback;
    long lateMillis = (System.nanoTime() - startNanos) / 1_000_000 - timeoutMillis();
    if (known != null) {
      finish(known);
    } else if (lateMillis > Math.max(LATE_MILLIS_MIN, timeoutMillis() / 4)) {
      finish(ProbeResult.STALLED); // The event loop may not have read a response in time either.
    } else {
      finish(new ProbeResult.Unanswered(output));
    }
  }

  /** Returns an IP address that the policy allowed, under the server name for HTTP and TLS. */
  PinnedAddress pin(InetAddress allowedAddress) {
    return new PinnedAddress(allowedAddress, serverName(), target.port());
  }

  String serverName() {
    CheckTlsSettings tls = spec.tls();
    String name = tls == null ? null : tls.serverName();
    return name == null ? target.address() : name;
  }

  /** Describes a failure together with its cause, which alone explains a failed TLS handshake. */
  static String describe(Throwable failure) {
    Throwable cause = failure.getCause();
    String message = failure.getMessage();
    String text =
        message == null || message.isBlank() ? failure.getClass().getSimpleName() : message;
    return cause == null || text.contains(String.valueOf(cause.getMessage()))
        ? text
        : text + ": " + cause.getMessage();
  }
}
