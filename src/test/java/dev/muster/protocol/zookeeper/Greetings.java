package dev.muster.protocol.zookeeper;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.proto.ConnectRequest;

/** The first frame of a connection, right and wrong. */
final class Greetings {
  private static final int TIMEOUT_MILLIS = 30_000;

  private Greetings() {}

  /** What this server says to each of them. */
  static List<String> heardFrom(Contestant server) throws IOException {
    List<String> heard = new ArrayList<>();
    for (int timeoutMillis : new int[] {Integer.MIN_VALUE, 0, 10_000, Integer.MAX_VALUE})
      heard.add("timeout " + timeoutMillis + ": " + hear(server, greeting(timeoutMillis, 0, 0)));
    heard.add("from the future: " + hear(server, greeting(TIMEOUT_MILLIS, Long.MAX_VALUE, 0)));
    heard.add("of no session: " + hear(server, greeting(TIMEOUT_MILLIS, 0, 4711)));
    heard.add("as before 3.4: " + hear(server, withoutReadOnly(greeting(TIMEOUT_MILLIS, 0, 0))));
    for (int length : new int[] {Integer.MIN_VALUE, -1, 0, 1 << 21})
      heard.add("length " + length + ": " + hear(server, length(length)));
    try (ClientSession session = new ClientSession(server.address(), "/")) {
      session.connect();
      heard.add(
          "with a wrong password: " + hear(server, greeting(TIMEOUT_MILLIS, 0, session.id())));
      heard.add("again: the old connection is closed: " + session.changeConnection());
      session.hangUp();
      heard.add("again, for 12 s: " + session.connect(12_000).getTimeOut());
      session.exchange(List.of(RawRequest.closeSession()));
      session.hangUp();
      heard.add("after its end: timeout " + session.connect().getTimeOut());
    }
    return heard;
  }

  private static byte[] greeting(int timeoutMillis, long lastSeen, long session)
      throws IOException {
    return WireClient.frame(
        new ConnectRequest(0, lastSeen, timeoutMillis, session, new byte[16], false));
  }

  /** A frame's length and nothing of the frame. */
  private static byte[] length(int length) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(length).array();
  }

  /** Old clients do not send the last byte, and do not understand one in the answer. */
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
