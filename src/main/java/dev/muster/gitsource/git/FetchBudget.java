package dev.muster.gitsource.git;

import dev.muster.outbound.AddressRejectedException;
import dev.muster.outbound.OutboundPolicy;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/** Enforces the limits of one fetch on addresses, memory and time. */
final class FetchBudget implements AutoCloseable {
  private final OutboundPolicy policy;
  private final GitLimits limits;
  private final Semaphore sharedBytes;
  private final Semaphore unpacking;
  private final long deadlineNanos;
  private int bytes;
  private boolean holdsPermit;
  private boolean closed;

  /**
   * Starts the clock.
   *
   * @param sharedBytes bounds the compressed bytes of all concurrent fetches
   * @param unpacking bounds the number of fetches that hold uncompressed objects
   */
  FetchBudget(OutboundPolicy policy, GitLimits limits, Semaphore sharedBytes, Semaphore unpacking) {
    this.policy = policy;
    this.limits = limits;
    this.sharedBytes = sharedBytes;
    this.unpacking = unpacking;
    this.deadlineNanos = System.nanoTime() + limits.total().toNanos();
  }

  /** Returns the resolved and allowed address to connect to. */
  InetSocketAddress address(GitUrl url) throws IOException {
    try {
      // Without its name, no library can resolve the address a second time.
      byte[] address = policy.resolve(url.host()).getAddress();
      return new InetSocketAddress(InetAddress.getByAddress(address), url.port());
    } catch (AddressRejectedException | UnknownHostException failure) {
      throw unusableHost(url, failure);
    }
  }

  /** Describes why the outbound policy returned no address for a URL. */
  static IOException unusableHost(GitUrl url, Exception failure) {
    return new IOException(
        failure instanceof UnknownHostException
            ? "The host name " + url.host() + " does not resolve."
            : failure.getMessage(),
        failure);
  }

  Duration idle() {
    return limits.idle();
  }

  /** Returns the time that is left, and fails if there is none. */
  Duration remaining() throws IOException {
    long nanos = deadlineNanos - System.nanoTime();
    if (nanos <= 0) {
      throw timedOut();
    }
    return Duration.ofNanos(nanos);
  }

  IOException timedOut() {
    return new IOException("The fetch took more than " + limits.total().toSeconds() + " seconds.");
  }

  /** Counts received bytes, and fails if they or the time exceed a limit. */
  synchronized void charge(int received) throws IOException {
    remaining();
    if (received > limits.downloadBytes() - bytes) {
      throw new IOException(
          "The repository is too large: one commit takes more than %d bytes to download."
              .formatted(limits.downloadBytes()));
    }
    if (closed || !sharedBytes.tryAcquire(received)) {
      throw new IOException("Other fetches are using the memory for repositories.");
    }
    bytes += received;
  }

  /** Waits for the permit to inflate objects, which is held until the budget is closed. */
  void beginUnpacking() {
    unpacking.acquireUninterruptibly();
    holdsPermit = true;
  }

  /** Returns a stream that charges what it reads. */
  InputStream metered(InputStream stream) {
    return new FilterInputStream(stream) {
      @Override
      public int read() throws IOException {
        charge(1);
        return in.read();
      }

      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        int count = in.read(buffer, offset, length);
        charge(Math.max(0, count));
        return count;
      }
    };
  }

  @Override
  public synchronized void close() {
    sharedBytes.release(bytes);
    bytes = 0;
    closed = true;
    if (holdsPermit) {
      holdsPermit = false;
      unpacking.release();
    }
  }
}
