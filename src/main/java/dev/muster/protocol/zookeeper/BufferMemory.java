package dev.muster.protocol.zookeeper;

import dev.muster.store.memory.ClientMemory;
import dev.muster.store.memory.Heap;
import dev.muster.store.memory.MemoryAccount;
import java.util.ArrayDeque;
import java.util.Deque;

/** Accounts for one connection's buffers and outstanding requests. Not thread-safe. */
final class BufferMemory implements AutoCloseable {
  /** Covers pings and a few small requests, which therefore never close a connection. */
  private static final long EXEMPT_BYTES = 8 << 10;

  private static final long REQUEST_OVERHEAD_BYTES = 512;

  private final MemoryAccount account = Heap.CLIENTS.account(ClientMemory.Use.ZOOKEEPER_BUFFERS);

  /** Of the outstanding requests, oldest first. */
  private final Deque<Integer> frameLengths = new ArrayDeque<>(1);

  private long frameBytes;

  void addRequest(int frameLength) {
    frameLengths.add(frameLength);
    frameBytes += frameLength;
  }

  /** Returns the memory of the {@code outstanding} newest requests, and forgets older ones. */
  long requestBytes(int outstanding) {
    while (frameLengths.size() > outstanding) {
      frameBytes -= frameLengths.remove();
    }
    return frameBytes + outstanding * REQUEST_OVERHEAD_BYTES;
  }

  /**
   * Updates the connection's memory reservation, and returns false if the node's budget is
   * exceeded.
   */
  boolean tryReserve(int outstanding, long bufferBytes) {
    return account.tryResize(Math.max(0, requestBytes(outstanding) + bufferBytes - EXEMPT_BYTES));
  }

  @Override
  public void close() {
    account.close();
  }
}
