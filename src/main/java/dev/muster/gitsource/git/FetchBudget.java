package dev.muster.gitsource.git;

import dev.muster.outbound.AddressRejectedException;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.store.memory.FetchMemory;
import dev.muster.store.memory.Heap;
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
  /** JGit stores a pack in an array that doubles as it grows, and then copies that array. */
  private static final int PACK_COPIES = 3;

  private final FetchMemory.Fetch memory = Heap.FETCHES.current();
  private final OutboundPolicy policy;
  private final GitLimits limits;
  private final Semaphore unpacking;
  private final long deadlineNanos;
  private int bytes;
  private boolean holdsPermit;
  private long chargedBytes;
  private boolean closed;

  /**
   * Starts the clock. Memory is charged to the calling thread's current fetch.
   *
   * @param unpacking bounds the number of fetches that hold uncompressed objects
   */
  FetchBudget(OutboundPolicy policy, GitLimits limits, Semaphore unpacking) {
    this.policy = policy;
    this.limits = limits;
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
    if (closed) {
      throw new IOException("The fetch has ended.");
    }
    bytes += received;
    reserve((long) PACK_COPIES * received);
  }

  /** Counts memory that is held until the budget is closed. Throws if it does not fit now. */
  synchronized void reserve(long moreBytes) {
    memory.charge(moreBytes);
    chargedBytes += moreBytes;
  }

  /** Releases what parsing the pack needed beyond the pack itself. */
  synchronized void endParsing() {
    memory.release(chargedBytes - bytes);
    chargedBytes = bytes;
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
    memory.release(chargedBytes);
    chargedBytes = 0;
    closed = true;
    if (holdsPermit) {
      holdsPermit = false;
      unpacking.release();
    }
  }
}
