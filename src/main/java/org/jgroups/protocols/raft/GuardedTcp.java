package org.jgroups.protocols.raft;

import dev.muster.concurrent.Scheduler;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import org.jgroups.Address;
import org.jgroups.annotations.MBean;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.TCP;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A TCP transport that connects on a separate thread (fault 12 in docs/internals/raft.md). JGroups
 * connects on the sending thread, where one unreachable host delays all messages and elections.
 *
 * <p>It also closes connections that have gone silent (fault 16). JGroups can lose track of an open
 * connection when a view changes or the channel stops. The peer then keeps that connection and
 * refuses new ones from the same address, so it would never hear from that member again.
 */
@NullMarked
@MBean(description = "TCP transport for Raft members")
@SuppressWarnings("this-escape") // Only a test extends it.
public class GuardedTcp extends TCP {
  /** Longer than the failure detector's timeout. Members ping each other twice a second. */
  private static final Duration SILENCE = Duration.ofSeconds(5);

  /** The messages queued for each connection in progress. Guarded by itself. */
  private final Map<Address, Queue<byte[]>> queues = new HashMap<>();

  /** The connections, by peer, that have received nothing since the last check. */
  private final Map<Address, Connection> silent = new ConcurrentHashMap<>();

  private final Duration silence;
  private @Nullable Scheduler silenceCheck;

  public GuardedTcp() {
    this(SILENCE);
  }

  GuardedTcp(Duration silence) {
    this.silence = silence;
    setId(ClassConfigurator.getProtocolId(TCP.class)); // JGroups assigns ids by exact class.
  }

  @Override
  public void start() throws Exception {
    super.start();
    silenceCheck = new Scheduler("muster-connections");
    silenceCheck.repeat(silence, this::closeSilentConnections);
  }

  @Override
  public void stop() {
    if (silenceCheck != null) {
      silenceCheck.shutdownNow();
    }
    super.stop();
  }

  void closeSilentConnections() {
    silent.forEach(srv::removeConnectionIfPresent);
    silent.clear();
    srv.forAllConnections(silent::put);
  }

  @Override
  public void receive(Address sender, DataInput in, int length) throws Exception {
    silent.remove(sender);
    super.receive(sender, in, length);
  }

  @Override
  public void send(Address dest, byte[] data, int offset, int length) throws Exception {
    if (!queueIfConnecting(dest, data, offset, length)) {
      super.send(dest, data, offset, length);
    }
  }

  private boolean queueIfConnecting(Address dest, byte[] data, int offset, int length)
      throws IOException {
    synchronized (queues) {
      Queue<byte[]> queue = queues.get(dest);
      if (queue == null) {
        if (srv == null || srv.connectionEstablishedTo(dest)) {
          return false;
        }
        queue = new ArrayDeque<>();
        connectAsync(dest, queue);
        queues.put(dest, queue); // Only after the thread that drains it has started.
      }
      // A full queue drops the message, and the protocols above retransmit it.
      if (queue.size() < max_send_queue) {
        queue.add(Arrays.copyOfRange(data, offset, offset + length));
      }
      return true;
    }
  }

  private void connectAsync(Address dest, Queue<byte[]> queue) throws IOException {
    try {
      getThreadFactory().newThread(() -> connect(dest, queue), "connect").start();
    } catch (OutOfMemoryError e) {
      throw new IOException(
          "Cannot start a thread for the connection.", e); // The next message retries.
    }
  }

  private void connect(Address dest, Queue<byte[]> queue) {
    try {
      for (byte[] next = poll(dest, queue); next != null; next = poll(dest, queue)) {
        super.send(dest, next, 0, next.length);
      }
    } catch (Exception e) {
      log.trace("%s: no connection to %s: %s", local_addr, dest, e);
    } finally {
      synchronized (queues) {
        queues.remove(dest, queue);
      }
    }
  }

  private byte @Nullable [] poll(Address dest, Queue<byte[]> queue) {
    synchronized (queues) {
      byte[] next = queue.poll();
      if (next == null) {
        queues.remove(dest, queue);
      }
      return next;
    }
  }
}
