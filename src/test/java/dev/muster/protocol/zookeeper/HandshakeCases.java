package dev.muster.protocol.zookeeper;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.proto.ConnectRequest;

/** Sends valid and invalid handshakes to a server. */
final class HandshakeCases {
  private static final int TIMEOUT_MILLIS = 30_000;

  private HandshakeCases() {}

  /** Returns a description of the server's response to each handshake. */
  static List<String> run(ProtocolServer server) throws IOException {
    List<String> responses = new ArrayList<>();
    for (int timeoutMillis : new int[] {Integer.MIN_VALUE, 0, 10_000, Integer.MAX_VALUE})
      responses.add(
          "timeout "
              + timeoutMillis
              + ": "
              + describeResponse(server, handshake(timeoutMillis, 0, 0)));
    responses.add(
        "zxid ahead of the server: "
            + describeResponse(server, handshake(TIMEOUT_MILLIS, Long.MAX_VALUE, 0)));
    responses.add(
        "unknown session: " + describeResponse(server, handshake(TIMEOUT_MILLIS, 0, 4711)));
    responses.add(
        "client before 3.4: "
            + describeResponse(server, withoutReadOnly(handshake(TIMEOUT_MILLIS, 0, 0))));
    for (int length : new int[] {Integer.MIN_VALUE, -1, 0, 1 << 21})
      responses.add("length " + length + ": " + describeResponse(server, lengthPrefix(length)));
    try (ClientSession session = new ClientSession(server.address(), "/")) {
      session.connect();
      responses.add(
          "with a wrong password: "
              + describeResponse(server, handshake(TIMEOUT_MILLIS, 0, session.id())));
      responses.add("resuming closes the old connection: " + session.resumeOnNewConnection());
      session.disconnect();
      responses.add("resumed with a 12 s timeout: " + session.connect(12_000).getTimeOut());
      session.exchange(List.of(RawRequest.closeSession()));
      session.disconnect();
      responses.add("resumed after close: timeout " + session.connect().getTimeOut());
    }
    return responses;
  }

  private static byte[] handshake(int timeoutMillis, long lastZxidSeen, long session)
      throws IOException {
    return WireClient.frame(
        new ConnectRequest(0, lastZxidSeen, timeoutMillis, session, new byte[16], false));
  }

  /** Returns a length prefix without a frame. */
  private static byte[] lengthPrefix(int length) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(length).array();
  }

  /**
   * Removes the read-only flag. Clients before 3.4 do not send it, and do not expect it in the
   * response.
   */
  private static byte[] withoutReadOnly(byte[] handshake) {
    byte[] shorter = new byte[handshake.length - 1];
    ByteBuffer.wrap(shorter)
        .putInt(shorter.length - Integer.BYTES)
        .put(handshake, Integer.BYTES, shorter.length - Integer.BYTES);
    return shorter;
  }

  private static String describeResponse(ProtocolServer server, byte[] handshake)
      throws IOException {
    try (WireClient client = new WireClient(server.address())) {
      client.send(handshake);
      byte[] payload = client.receive();
      if (payload == null) return "closed";
      ByteBuffer response = ByteBuffer.wrap(payload);
      int protocol = response.getInt();
      int timeoutMillis = response.getInt();
      boolean session = response.getLong() != 0;
      return "protocol %d, timeout %d, %s, password of %d bytes, %d bytes in all%s"
          .formatted(
              protocol,
              timeoutMillis,
              session ? "session" : "no session",
              response.getInt(),
              payload.length,
              !session && client.receive() == null ? ", closed" : "");
    }
  }
}
