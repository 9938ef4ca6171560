package dev.muster.store.raft.peer;

import static org.hamcrest.Matchers.greaterThanOrEqualTo;
import static org.hamcrest.Matchers.hasSize;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.store.raft.divergence.DivergenceDetector;
import dev.muster.store.raft.divergence.HashExchange;
import dev.muster.store.raft.spi.Halt;
import dev.muster.store.replicated.peer.PeerRequestException;
import dev.muster.store.replicated.peer.PeerRequestException.Reason;
import dev.muster.store.replicated.peer.Peers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.JChannel;
import org.jgroups.protocols.SHARED_LOOPBACK;
import org.jgroups.protocols.SHARED_LOOPBACK_PING;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ChannelPeersTest {
  private record Received(Address sender, List<Byte> content) {}

  private final Map<String, JChannel> channels = new ConcurrentHashMap<>();
  private final BlockingQueue<Received> received = new LinkedBlockingQueue<>();
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final Address otherAddress = UUID.randomUUID();

  @AfterEach
  void close() {
    channels.values().forEach(JChannel::close);
  }

  private ChannelPeers peers() {
    return peers("n1");
  }

  private ChannelPeers peers(String name) {
    ChannelPeers peers = new ChannelPeers(tasks::add, name, this::nameOf);
    peers.register(
        ChannelPeers.PROPOSE, (sender, content) -> received.add(message(sender, content)));
    return peers;
  }

  private @Nullable String nameOf(Address address) {
    return channels.entrySet().stream()
        .filter(each -> address.equals(each.getValue().getAddress()))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  /** Connects a member to an in-process cluster. */
  private ChannelPeers connected(String name) throws Exception {
    JChannel channel =
        new JChannel(
                new SHARED_LOOPBACK(),
                new SHARED_LOOPBACK_PING(),
                new NAKACK2(),
                new UNICAST3(),
                new GMS())
            .name(name);
    ChannelPeers peers = peers(name);
    peers.setChannel(channel);
    channels.put(name, channel);
    channel.connect("peers");
    return peers;
  }

  private static Received message(Address sender, byte... content) {
    List<Byte> bytes = new ArrayList<>();
    for (byte each : content) {
      bytes.add(each);
    }
    return new Received(sender, bytes);
  }

  private static BytesMessage from(Address sender, int... bytes) {
    byte[] content = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      content[i] = (byte) bytes[i];
    }
    BytesMessage message = new BytesMessage(null, content);
    message.setSrc(sender);
    return message;
  }

  @Test
  void cannotSendWithoutChannel() {
    ChannelPeers peers = peers();
    assertFalse(peers.send(otherAddress, ChannelPeers.PROPOSE, new byte[1]));
    peers.sendToOthers(List.of(otherAddress), ChannelPeers.PROPOSE, new byte[1]);
    assertNull(tasks.poll());
  }

  @Test
  void cannotSendOnClosedChannel() throws Exception {
    ChannelPeers peers = connected("a");
    channels.get("a").close();
    assertFalse(peers.send(otherAddress, ChannelPeers.PROPOSE, new byte[1]));
  }

  @Test
  void handlesMessageToSelfOnExecutor() throws Exception {
    ChannelPeers peers = connected("a");
    Address own = channels.get("a").getAddress();
    assertTrue(peers.send(own, ChannelPeers.PROPOSE, new byte[] {5, 6}));
    assertNull(received.poll(), "not on the sender's thread");
    tasks.remove().run();
    assertEquals(message(own, (byte) 5, (byte) 6), received.remove());
    peers.sendToOthers(List.of(own), ChannelPeers.PROPOSE, new byte[1]);
    assertNull(tasks.poll(), "the node skips itself");
  }

  @Test
  void deliversToOthers() throws Exception {
    ChannelPeers a = connected("a");
    connected("b");
    Address to = channels.get("b").getAddress();
    Address from = channels.get("a").getAddress();
    a.sendToOthers(List.of(from, to), ChannelPeers.PROPOSE, new byte[] {7});
    assertEquals(message(from, (byte) 7), received.poll(30, TimeUnit.SECONDS));
  }

  @Test
  void ignoresUnknownAndEmptyMessages() {
    ChannelPeers peers = peers();
    peers.receive(from(otherAddress, 99, 1));
    peers.receive(from(otherAddress));
    EmptyMessage empty = new EmptyMessage(null);
    empty.setSrc(otherAddress);
    peers.receive(empty);
    assertNull(received.poll());
    peers.receive(from(otherAddress, ChannelPeers.PROPOSE));
    assertEquals(message(otherAddress), received.remove());
  }

  @Test
  void ignoresMalformedMessages() {
    List<Halt.Reason> halts = new ArrayList<>();
    DivergenceDetector guard =
        new DivergenceDetector(
            "n1",
            () -> List.of("n1", "n2"),
            () -> null,
            (reason, message, cause) -> halts.add(reason));
    ChannelPeers peers = peers();
    new HashExchange(guard, peers, List::of, address -> "n2").listen();
    peers.receive(from(otherAddress, ChannelPeers.CHECKPOINT, 1, 2, 3));
    peers.receive(from(otherAddress, ChannelPeers.CHECKPOINT_REQUEST, 1, 2, 3));
    assertEquals(List.of(), halts);
    peers.receive(from(otherAddress, ChannelPeers.PROPOSE, 4));
    assertEquals(message(otherAddress, (byte) 4), received.remove());
  }

  private static final Duration TIMEOUT = Duration.ofSeconds(50);

  /** Runs the executor's tasks until the response arrives. */
  private byte[] awaitResponse(CompletableFuture<byte[]> response) throws Exception {
    while (!response.isDone()) {
      Runnable task = tasks.poll(10, TimeUnit.MILLISECONDS);
      if (task != null) {
        task.run();
      }
    }
    return response.get();
  }

  private Reason failureReason(CompletableFuture<byte[]> response) {
    ExecutionException failed =
        assertThrows(ExecutionException.class, () -> awaitResponse(response));
    return assertInstanceOf(PeerRequestException.class, failed.getCause()).reason();
  }

  private static CompletableFuture<byte[]> reversed(byte[] request) {
    byte[] reversed = new byte[request.length];
    for (int i = 0; i < request.length; i++) {
      reversed[i] = request[request.length - 1 - i];
    }
    return CompletableFuture.completedFuture(reversed);
  }

  /** Waits until all nodes see each other. */
  private void awaitReachable(ChannelPeers... peers) {
    for (ChannelPeers each : peers) {
      Await.that("all nodes are reachable")
          .until(each::reachable, hasSize(greaterThanOrEqualTo(peers.length)));
    }
  }

  @Test
  void returnsResponseOfAddressedNode() throws Exception {
    ChannelPeers a = connected("a");
    ChannelPeers b = connected("b");
    awaitReachable(a, b);
    assertEquals(Set.of("a", "b"), a.reachable());
    b.onRequest(Peers.Topic.SUBSCRIBERS, ChannelPeersTest::reversed);
    a.onRequest(Peers.Topic.SUBSCRIBERS, own -> CompletableFuture.completedFuture(new byte[] {9}));
    byte[] request = {1, 2, 3};
    assertArrayEquals(
        new byte[] {3, 2, 1},
        awaitResponse(a.request("b", Peers.Topic.SUBSCRIBERS, request, TIMEOUT)));
    assertArrayEquals(
        new byte[] {9},
        awaitResponse(a.request("a", Peers.Topic.SUBSCRIBERS, request, TIMEOUT)),
        "a request to itself");
  }

  @Test
  void reportsUnsupportedFailedAndOversizedRequests() throws Exception {
    ChannelPeers a = connected("a");
    ChannelPeers b = connected("b");
    awaitReachable(a, b);
    assertEquals(
        Reason.UNSUPPORTED,
        failureReason(a.request("b", Peers.Topic.SUBSCRIBERS, new byte[1], TIMEOUT)),
        "an older version");
    b.onRequest(
        Peers.Topic.SUBSCRIBERS,
        request -> {
          throw new IllegalStateException("on purpose");
        });
    assertEquals(
        Reason.FAILED,
        failureReason(a.request("b", Peers.Topic.SUBSCRIBERS, new byte[1], TIMEOUT)));
    b.onRequest(
        Peers.Topic.SUBSCRIBERS,
        request -> CompletableFuture.completedFuture(new byte[Peers.RESPONSE_BYTES_MAX + 1]));
    assertEquals(
        Reason.TOO_LARGE,
        failureReason(a.request("b", Peers.Topic.SUBSCRIBERS, new byte[1], TIMEOUT)));
    assertEquals(
        Reason.TOO_LARGE,
        failureReason(
            a.request(
                "b", Peers.Topic.SUBSCRIBERS, new byte[Peers.REQUEST_BYTES_MAX + 1], TIMEOUT)));
  }

  @Test
  void failsRequestToSilentOrDepartedNode() throws Exception {
    ChannelPeers a = connected("a");
    ChannelPeers b = connected("b");
    awaitReachable(a, b);
    b.onRequest(Peers.Topic.SUBSCRIBERS, request -> new CompletableFuture<>());
    assertEquals(
        Reason.TIMEOUT,
        failureReason(a.request("b", Peers.Topic.SUBSCRIBERS, new byte[1], Duration.ofMillis(20))));
    assertEquals(
        Reason.UNREACHABLE,
        failureReason(a.request("c", Peers.Topic.SUBSCRIBERS, new byte[1], TIMEOUT)));
    CompletableFuture<byte[]> open = a.request("b", Peers.Topic.SUBSCRIBERS, new byte[1], TIMEOUT);
    channels.get("b").close();
    assertEquals(Reason.UNREACHABLE, failureReason(open), "before the timeout");
  }

  @Test
  void rejectsRequestsAboveLimitAsBusy() throws Exception {
    ChannelPeers a = connected("a");
    ChannelPeers b = connected("b");
    awaitReachable(a, b);
    CountDownLatch arrived = new CountDownLatch(Peers.REQUESTS_IN_FLIGHT_MAX);
    b.onRequest(
        Peers.Topic.SUBSCRIBERS,
        request -> {
          arrived.countDown();
          return new CompletableFuture<>();
        });
    for (int i = 0; i < Peers.REQUESTS_IN_FLIGHT_MAX; i++) {
      var unused = a.request("b", Peers.Topic.SUBSCRIBERS, new byte[1], TIMEOUT);
    }
    assertEquals(
        Reason.BUSY, failureReason(a.request("b", Peers.Topic.SUBSCRIBERS, new byte[1], TIMEOUT)));
    ChannelPeers c = connected("c");
    awaitReachable(a, b, c);
    assertTrue(
        arrived.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "some requests are still in flight");
    assertEquals(
        Reason.BUSY,
        failureReason(c.request("b", Peers.Topic.SUBSCRIBERS, new byte[1], TIMEOUT)),
        "the receiver's limit");
  }

  @Test
  void rejectsRequestOfNewerVersion() throws Exception {
    ChannelPeers a = connected("a");
    ChannelPeers b = connected("b");
    awaitReachable(a, b);
    BlockingQueue<byte[]> responses = new LinkedBlockingQueue<>();
    a.register(ChannelPeers.RESPONSE, (sender, content) -> responses.add(content));
    byte[] request = {2, 0, 0, 0, 0, 0, 0, 0, 7, 17, 1};
    assertTrue(a.send(channels.get("b").getAddress(), ChannelPeers.REQUEST, request));
    assertArrayEquals(
        new byte[] {1, 0, 0, 0, 0, 0, 0, 0, 7, 1}, responses.poll(30, TimeUnit.SECONDS));
  }
}
