package dev.muster.discovery.health.probe;

import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.ProbeResult;
import dev.muster.discovery.health.check.Prober;
import dev.muster.discovery.health.check.TlsTerms;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A probe in flight. It ends exactly once, with the first result or at its timeout, and then closes
 * its resources. Thread-safe.
 */
final class Attempt {
  private final Prober.Target target;
  private final CheckSpec spec;
  private final Vertx vertx;
  private final CompletableFuture<ProbeResult> result = new CompletableFuture<>();
  private final long timer;
  private volatile String stage = "waiting for its turn";
  private volatile @Nullable ProbeResult known;

  /** Guarded by this. Null once the probe has ended. */
  private @Nullable List<Runnable> closings = new ArrayList<>();

  /** Starts the timeout. */
  Attempt(Vertx vertx, Prober.Target target, CheckSpec spec) {
    this.vertx = vertx;
    this.target = target;
    this.spec = spec;
    this.known = new ProbeResult.NotAsked("the node was too busy to start the probe");
    this.timer = vertx.setTimer(spec.terms().timeoutMillis(), id -> timedOut());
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
    return (int) spec.terms().timeoutMillis();
  }

  /** Marks the start of contact with the instance. From now on, a timeout is critical. */
  void begun(String what) {
    stage = what;
    known = null;
  }

  /** Sets the stage that the output names if the probe fails or times out. */
  void stage(String what) {
    stage = what;
  }

  /** Sets the result to use if the probe fails or times out. */
  void known(ProbeResult unlessBetter) {
    known = unlessBetter;
  }

  boolean isOver() {
    return result.isDone();
  }

  /** Registers a cleanup for the end of the probe, or runs it now if the probe has ended. */
  void closing(Runnable closing) {
    synchronized (this) {
      if (closings != null) {
        closings.add(closing);
        return;
      }
    }
    closing.run();
  }

  void finish(ProbeResult found) {
    List<Runnable> toClose;
    synchronized (this) {
      toClose = closings;
      closings = null;
    }
    if (toClose == null) {
      return;
    }
    vertx.cancelTimer(timer);
    toClose.forEach(Runnable::run);
    result.complete(found);
  }

  /** Ends the probe after a network or protocol error. */
  void failed(Throwable why) {
    ProbeResult soFar = known;
    finish(soFar != null ? soFar : ProbeResult.critical(stage + ": " + describe(why)));
  }

  private void timedOut() {
    ProbeResult soFar = known;
    finish(
        soFar != null
            ? soFar
            : ProbeResult.critical(
                "no response within %d ms: %s".formatted(spec.terms().timeoutMillis(), stage)));
  }

  /**
   * Returns a socket address for the approved IP address, so that no second lookup happens.
   *
   * @param name the server name for the request and for TLS
   */
  SocketAddress socketAddress(InetAddress judged, String name) {
    try {
      InetAddress named = InetAddress.getByAddress(name, judged.getAddress());
      return SocketAddress.inetSocketAddress(new InetSocketAddress(named, target.port()));
    } catch (UnknownHostException impossible) {
      throw new IllegalStateException("The IP address has an invalid length.", impossible);
    }
  }

  /** Returns the check's TLS server name, or else the target's address. */
  String serverName() {
    TlsTerms tls = spec.tls();
    String name = tls == null ? null : tls.serverName();
    return name == null ? target.address() : name;
  }

  /** Describes a failure together with its cause, which alone explains a failed TLS handshake. */
  static String describe(Throwable why) {
    Throwable cause = why.getCause();
    String message = why.getMessage();
    String told = message == null || message.isBlank() ? why.getClass().getSimpleName() : message;
    return cause == null || told.contains(String.valueOf(cause.getMessage()))
        ? told
        : told + ": " + cause.getMessage();
  }
}
