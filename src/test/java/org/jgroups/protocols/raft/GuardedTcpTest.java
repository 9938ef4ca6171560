package org.jgroups.protocols.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jgroups.Event;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.Receiver;
import org.jgroups.blocks.cs.TcpServer;
import org.jgroups.protocols.TCP;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.DefaultThreadFactory;
import org.jgroups.util.ThreadFactory;
import org.junit.jupiter.api.Test;

/** Checks that neither an unreachable member nor a leftover connection holds up messages. */
class GuardedTcpTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int LONG_MILLIS = 60_000;

  @Test
  void sendsToOthersWhileConnectHangs() throws Exception {
    BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    try (JChannel receiver = channel();
        JChannel sender = channel();
        UnresponsiveServer silent = new UnresponsiveServer()) {
      collect(receiver, received);
      for (int i = 0; i < 3; i++) {
        sender.send(new ObjectMessage(address(receiver), i));
        assertEquals(i, received.poll(60, TimeUnit.SECONDS));
        sender.send(new ObjectMessage(silent.address(), "lost"));
      }
    }
  }

  @Test
  void retriesConnectAfterThreadCreationFails() throws Exception {
    BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    AtomicInteger tries = new AtomicInteger();
    ThreadFactory threads =
        new DefaultThreadFactory("test", true) {
          @Override
          public Thread newThread(Runnable task, String name) {
            if (name.equals("connect") && tries.incrementAndGet() == 1) {
              throw new OutOfMemoryError("as if there were too many threads");
            }
            return super.newThread(task, name);
          }
        };
    try (JChannel receiver = channel();
        JChannel sender = channel()) {
      collect(receiver, received);
      sender.getProtocolStack().getTransport().setThreadFactory(threads);
      Object first = null;
      for (int i = 0; i < 300 && first == null; i++) {
        sender.send(new ObjectMessage(address(receiver), i));
        first = received.poll(200, TimeUnit.MILLISECONDS);
      }
      assertNotNull(first);
      assertTrue(tries.get() > 1, "the simulated failure did not occur");
    }
  }

  @Test
  void hearsMemberAgainThatLostTrackOfItsConnection() throws Exception {
    BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    try (JChannel first = channel(new InspectableTcp(Duration.ofSeconds(1)), LONG_MILLIS);
        JChannel second = channel(new InspectableTcp(Duration.ofSeconds(1)), LONG_MILLIS)) {
      // The member with the higher address keeps an existing connection and refuses a new one.
      JChannel receiver = address(first).compareTo(address(second)) > 0 ? first : second;
      JChannel sender = receiver == first ? second : first;
      collect(receiver, received);
      sender.send(new ObjectMessage(address(receiver), "before"));
      assertEquals("before", received.poll(60, TimeUnit.SECONDS));

      // This is what a view change does if a member's physical address arrives during it.
      transport(sender).server().retainAll(List.of(), member -> true);

      Object next = null;
      for (int i = 0; i < 300 && next == null; i++) {
        sender.send(new ObjectMessage(address(receiver), "after"));
        next = received.poll(200, TimeUnit.MILLISECONDS);
      }
      assertEquals("after", next);
    }
  }

  @Test
  void keepsConnectionOnlyWhileItReceives() throws Exception {
    BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    try (JChannel receiver = channel();
        JChannel sender = channel()) {
      collect(receiver, received);
      for (int i = 0; i < 3; i++) {
        sender.send(new ObjectMessage(address(receiver), i));
        assertEquals(i, received.poll(60, TimeUnit.SECONDS));
        transport(receiver).closeSilentConnections();
        assertTrue(transport(receiver).server().hasConnection(address(sender)));
      }
      transport(receiver).closeSilentConnections();
      assertFalse(transport(receiver).server().hasConnection(address(sender)));
    }
  }

  @Test
  void stockConnectsOnTheSendingThread() throws Exception {
    TCP stock = new TCP();
    try (JChannel sender = channel(stock, 100);
        UnresponsiveServer silent = new UnresponsiveServer()) {
      assertTrue(sender.isConnected());
      assertThrows(
          SocketTimeoutException.class, () -> stock.send(silent.address(), new byte[1], 0, 1));
    }
  }

  private static final class InspectableTcp extends GuardedTcp {
    InspectableTcp(Duration silence) {
      super(silence);
    }

    TcpServer server() {
      return srv;
    }
  }

  private static InspectableTcp transport(JChannel channel) {
    return (InspectableTcp) channel.getProtocolStack().getTransport();
  }

  private static void collect(JChannel channel, BlockingQueue<Object> received) {
    channel.setReceiver(
        new Receiver() {
          @Override
          public void receive(Message message) {
            received.add(message.getObject());
          }
        });
  }

  /** Returns a channel that closes silent connections only when the test asks it to. */
  private static JChannel channel() throws Exception {
    return channel(new InspectableTcp(Duration.ofDays(1)), LONG_MILLIS);
  }

  private static JChannel channel(TCP transport, int connectMillis) throws Exception {
    transport.setBindAddress(LOOPBACK).setBindPort(Ports.free());
    transport.setSockConnTimeout(connectMillis);
    return new JChannel(transport).connect("here");
  }

  private static IpAddress address(JChannel channel) {
    return (IpAddress) channel.down(new Event(Event.GET_PHYSICAL_ADDRESS, channel.getAddress()));
  }

  /** A server whose accept queue is full, so that connects hang as they do to a dead host. */
  private static final class UnresponsiveServer implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 1, LOOPBACK);
    private final List<Socket> queue = new ArrayList<>();

    UnresponsiveServer() throws IOException {
      boolean hasCapacity = true;
      while (hasCapacity) {
        Socket next = new Socket();
        queue.add(next);
        try {
          next.connect(server.getLocalSocketAddress(), 200);
        } catch (SocketTimeoutException full) {
          hasCapacity = false;
        }
      }
    }

    IpAddress address() {
      return new IpAddress(LOOPBACK, server.getLocalPort());
    }

    @Override
    public void close() throws IOException {
      for (Socket each : queue) {
        each.close();
      }
      server.close();
    }
  }
}
