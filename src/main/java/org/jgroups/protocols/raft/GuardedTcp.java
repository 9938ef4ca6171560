package org.jgroups.protocols.raft;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jgroups.Address;
import org.jgroups.annotations.MBean;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.TCP;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * JGroups' TCP, which connects on a thread of its own (fault 12). JGroups does it on the one that
 * sends for everybody: while a member's machine does not answer, each message to it holds up those
 * to all others until the attempt times out, and a majority that is whole finds no leader.
 */
@NullMarked
@MBean(description = "TCP transport for Raft members")
public class GuardedTcp extends TCP {

  /** What is to be sent first once there is a connection. Guarded by itself. */
  private final Map<Address, Queue<byte[]>> waiting = new HashMap<>();

  public GuardedTcp() {
    setId(ClassConfigurator.getProtocolId(TCP.class)); // ids go by exact class
  }

  @Override
  public void send(Address dest, byte[] data, int offset, int length) throws Exception {
    if (!waits(dest, data, offset, length)) {
      super.send(dest, data, offset, length);
    }
  }

  private boolean waits(Address dest, byte[] data, int offset, int length) throws IOException {
    synchronized (waiting) {
      Queue<byte[]> queue = waiting.get(dest);
      if (queue == null) {
        if (srv == null || srv.connectionEstablishedTo(dest)) {
          return false;
        }
        queue = new ArrayDeque<>();
        connectLater(dest, queue);
        waiting.put(dest, queue); // only if there is somebody to empty it
      }
      // What finds no room is lost, as it may be on the way: the protocols above send it again.
      if (queue.size() < max_send_queue) {
        queue.add(Arrays.copyOfRange(data, offset, offset + length));
      }
      return true;
    }
  }

  private void connectLater(Address dest, Queue<byte[]> queue) throws IOException {
    try {
      getThreadFactory().newThread(() -> connect(dest, queue), "connect").start();
    } catch (OutOfMemoryError noThread) {
      throw new IOException(
          "Cannot start a thread for the connection.", noThread); // the next message tries again
    }
  }

  private void connect(Address dest, Queue<byte[]> queue) {
    try {
      for (byte[] next = next(dest, queue); next != null; next = next(dest, queue)) {
        super.send(dest, next, 0, next.length);
      }
    } catch (Exception e) {
      log.trace("%s: no connection to %s: %s", local_addr, dest, e);
    } finally {
      synchronized (waiting) {
        waiting.remove(dest, queue);
      }
    }
  }

  private byte @Nullable [] next(Address dest, Queue<byte[]> queue) {
    synchronized (waiting) {
      byte[] next = queue.poll();
      if (next == null) {
        waiting.remove(dest, queue);
      }
      return next;
    }
  }
}
