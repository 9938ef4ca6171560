package dev.muster.protocol.dns;

import static dev.muster.protocol.dns.DnsFixture.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Tests malformed queries and the limits on TCP connections. */
class DnsAbuseTest extends DnsServerTestBase {
  // Malformed queries

  @Test
  void survivesGarbage() throws IOException {
    registerInstances(1);
    Random random = new Random(42);
    byte[] good = query("cart.shop.muster.", Type.A).toWire();
    try (DatagramSocket socket = new DatagramSocket()) {
      for (int i = 0; i < 3_000; i++) {
        byte[] bytes;
        if (i % 2 == 0) {
          bytes = new byte[random.nextInt(80)];
          random.nextBytes(bytes);
        } else {
          bytes = good.clone();
          for (int flips = random.nextInt(4); flips >= 0; flips--) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
          }
        }
        socket.send(packet(bytes));
        if (i % 100 == 0) { // Paces the sender, so that the kernel drops no packets.
          assertEquals(Rcode.NOERROR, sendUdp(query("cart.shop.muster.", Type.A)).getRcode());
        }
      }
    }
    assertEquals(Rcode.NOERROR, sendUdp(query("cart.shop.muster.", Type.A)).getRcode());
    assertTrue(observed.contains("udp dropped"));
    assertTrue(observed.contains("udp none FORMERR"));
    assertFalse(observed.toString().contains("SERVFAIL"), "no bug was hit");
  }

  @Test
  void returnsFormErrForMalformedQuery() throws IOException {
    byte[] query = query("cart.shop.muster.", Type.A).toWire();
    byte[] cut = Arrays.copyOf(query, query.length - 3);
    Message response = new Message(sendRaw(cut));
    assertEquals(Rcode.FORMERR, response.getRcode());
    assertEquals(new Header(query).getID(), response.getHeader().getID());
    assertEquals(Header.LENGTH, sendRaw(cut).length, "the response is no longer than the query");

    byte[] none = new byte[Header.LENGTH];
    assertEquals(Rcode.FORMERR, new Message(sendRaw(none)).getRcode());
    Message two = query("cart.shop.muster.", Type.A);
    two.addRecord(
        Record.newRecord(Name.fromString("x.muster."), Type.A, DClass.IN), Section.QUESTION);
    assertEquals(Rcode.FORMERR, sendUdp(two).getRcode());
    // A compression pointer that refers to itself.
    byte[] loop = new byte[Header.LENGTH + 6];
    loop[5] = 1;
    loop[12] = (byte) 0xC0;
    loop[13] = 12;
    assertEquals(Rcode.FORMERR, new Message(sendRaw(loop)).getRcode());
  }

  @Test
  void dropsResponsesAndShortPackets() throws IOException {
    Message response = query("cart.shop.muster.", Type.A);
    response.getHeader().setFlag(Flags.QR);
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.setSoTimeout(30_000);
      socket.send(packet(response.toWire()));
      socket.send(packet(new byte[] {1, 2, 3}));
      Message query = query("cart.shop.muster.", Type.A);
      socket.send(packet(query.toWire()));
      // A socket is served in order, so a response to the earlier packets would arrive first.
      assertEquals(query.getHeader().getID(), new Message(receive(socket)).getHeader().getID());
    }
    assertEquals(List.of("udp dropped", "udp dropped", "udp A NXDOMAIN"), List.copyOf(observed));
  }

  // TCP

  @Test
  void servesPipelinedAndFragmentedTcpQueries() throws IOException {
    registerInstances(3);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(30_000);
      socket.setTcpNoDelay(true);
      List<Integer> ids = new ArrayList<>();
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      DataOutputStream out = new DataOutputStream(all);
      for (int i = 0; i < 20; i++) {
        Message query = query("cart.shop.muster.", i % 2 == 0 ? Type.A : Type.SRV);
        ids.add(query.getHeader().getID());
        byte[] bytes = query.toWire();
        out.writeShort(bytes.length);
        out.write(bytes);
      }
      byte[] stream = all.toByteArray();
      for (int i = 0; i < stream.length; i += 37) {
        socket.getOutputStream().write(stream, i, Math.min(37, stream.length - i));
        socket.getOutputStream().flush();
      }
      DataInputStream in = new DataInputStream(socket.getInputStream());
      for (int id : ids) {
        byte[] bytes = new byte[in.readUnsignedShort()];
        in.readFully(bytes);
        Message response = new Message(bytes);
        assertEquals(id, response.getHeader().getID());
        assertEquals(3, response.getSection(Section.ANSWER).size());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 4_097, 65_535})
  void closesConnectionOnInvalidMessage(int length) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(30_000);
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeShort(length);
      if (length == 3) {
        out.write(new byte[3]);
      }
      out.flush();
      assertEquals(-1, socket.getInputStream().read());
    }
  }

  @Test
  void closesIdleConnection() throws IOException {
    try (DnsServer shortTimeout = server(0, 1)) {
      int serverPort = get(shortTimeout.listen().toCompletionStage().toCompletableFuture());
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
        socket.setSoTimeout(30_000);
        assertEquals(-1, socket.getInputStream().read());
      }
    }
  }

  @Test
  void limitsConnectionsPerAddress() throws IOException {
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < DnsLimits.CONNECTIONS_PER_ADDRESS_MAX; i++) {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(30_000);
        sockets.add(socket);
        assertEquals(Rcode.NXDOMAIN, sendTcp(socket).getRcode());
      }
      try (Socket surplus = new Socket(InetAddress.getLoopbackAddress(), port)) {
        surplus.setSoTimeout(30_000);
        assertThrows(IOException.class, () -> sendTcp(surplus));
      }
      sockets.get(0).close();
      awaitFreeSlot(sockets);
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  private void awaitFreeSlot(List<Socket> sockets) {
    Await.that("a connection slot is freed")
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> {
          Socket next = new Socket(InetAddress.getLoopbackAddress(), port);
          sockets.add(next);
          next.setSoTimeout(30_000);
          assertEquals(Rcode.NXDOMAIN, sendTcp(next).getRcode());
          return true;
        });
  }

  private static Message sendTcp(Socket socket) throws IOException {
    byte[] query = query("cart.shop.muster.", Type.A).toWire();
    DataOutputStream out = new DataOutputStream(socket.getOutputStream());
    out.writeShort(query.length);
    out.write(query);
    out.flush();
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] bytes = new byte[in.readUnsignedShort()];
    in.readFully(bytes);
    return new Message(bytes);
  }
}
