package dev.muster.protocol.zookeeper;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.proto.ConnectRequest;

/** Sends valid and invalid handshakes to a server. */
final class Greetings {
  private static final int TIMEOUT_MILLIS = 30_000;

  private Greetings() {}

  /** Returns a description of the server's response to each handshake. */
  static List<String> heardFrom(Contestant server) throws IOException {
    List<String> heard = new ArrayList<>();
    for (int timeoutMillis : new int[] {Integer.MIN_VALUE, 0, 10_000, Integer.MAX_VALUE})
      heard.add("timeout " + timeoutMillis + ": " + hear(server, greeting(timeoutMillis, 0, 0)));
    heard.add(
        "zxid ahead of the server: " + hear(server, greeting(TIMEOUT_MILLIS, Long.MAX_VALUE, 0)));
    heard.add("unknown session: " + hear(server, greeting(TIMEOUT_MILLIS, 0, 4711)));
    heard.add(
        "client before 3.4: " + hear(server, withoutReadOnly(greeting(TIMEOUT_MILLIS, 0, 0))));
    for (int length : new int[] {Integer.MIN_VALUE, -1, 0, 1 << 21})
      heard.add("length " + length + ": " + hear(server, length(length)));
    try (ClientSession session = new ClientSession(server.address(), "/")) {
      session.connect();
      heard.add(
          "with a wrong password: " + hear(server, greeting(TIMEOUT_MILLIS, 0, session.id())));
      heard.add("resuming closes the old connection: " + session.changeConnection());
      session.hangUp();
      heard.add("resumed with a 12 s timeout: " + session.connect(12_000).getTimeOut());
      session.exchange(List.of(RawRequest.closeSession()));
      session.hangUp();
      heard.add("resumed after close: timeout " + session.connect().getTimeOut());
    }
    return heard;
  }

  private static byte[] greeting(int timeoutMillis, long lastSeen, long session)
      throws IOException {
    return WireClient.frame(
        new ConnectRequest(0, lastSeen, timeoutMillis, session, new byte[16], false));
  }

  /** Returns a length prefix without a frame. */
  private static byte[] length(int length) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(length).array();
  }

  /**
   * Removes the read-only flag. Clients before 3.4 do not send it, and do not expect it in the
   * response.
   */
  private static byte[] withoutReadOnly(byte[] greeting) {
    byte[] shorter = new byte[greeting.length - 1];
    ByteBuffer.wrap(shorter)
        .putInt(shorter.length - Integer.BYTES)
        .put(greeting, Integer.BYTES, shorter.length - Integer.BYTES);
    return shorter;
  }

  private static String hear(Contestant server, byte[] greeting) throws IOException {
    try (WireClient client = new WireClient(server.address())) {
      client.send(greeting);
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
