package dev.muster.protocol.zookeeper;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.jspecify.annotations.Nullable;

/** The client side of a session, which can outlive its connection. */
final class ClientSession implements Closeable {
  private static final int EVENT_XID = -1;
  private static final int TIMEOUT_MILLIS = 30_000;

  private final InetSocketAddress address;
  private final String root;
  private @Nullable WireClient connection;
  private long id;
  private byte[] password = new byte[16];
  private long lastZxidSeen;
  private int lastXid;

  /** A response or a watch event. */
  static final class Frame {
    private final ReplyHeader header = new ReplyHeader();
    private final byte[] payload;

    Frame(byte[] payload) throws IOException {
      this.payload = payload;
      header.deserialize(WireClient.archive(payload), "");
    }

    ReplyHeader header() {
      return header;
    }

    int length() {
      return payload.length;
    }

    boolean isEvent() {
      return header.getXid() == EVENT_XID;
    }

    /** Returns the body that follows the header. */
    InputArchive body() throws IOException {
      InputArchive archive = WireClient.archive(payload);
      new ReplyHeader().deserialize(archive, "");
      return archive;
    }
  }

  ClientSession(InetSocketAddress address, String root) {
    this.address = address;
    this.root = root;
  }

  long id() {
    return id;
  }

  boolean isConnected() {
    return connection != null;
  }

  /** Opens or resumes the session. A response with session ID 0 means that it has expired. */
  ConnectResponse connect() throws IOException {
    return connect(TIMEOUT_MILLIS);
  }

  ConnectResponse connect(int timeoutMillis) throws IOException {
    WireClient client = new WireClient(address);
    connection = client;
    client.send(
        WireClient.frame(new ConnectRequest(0, lastZxidSeen, timeoutMillis, id, password, false)));
    byte[] payload = client.receive();
    if (payload == null)
      throw new IOException("The server closed the connection during the handshake");
    ConnectResponse response = new ConnectResponse();
    response.deserialize(WireClient.archive(payload), "");
    id = response.getSessionId();
    password = response.getPasswd();
    return response;
  }

  /**
   * Sends all requests, then reads until each has a response.
   *
   * @return the received frames in order, with fewer responses than requests if the server closed
   *     the connection
   */
  List<Frame> exchange(List<RawRequest> requests) throws IOException {
    WireClient client = connection;
    if (client == null) throw new IllegalStateException("not connected");
    RawRequest.RunContext context = new RawRequest.RunContext(root, lastZxidSeen);
    List<Integer> xids = requests.stream().map(this::xid).toList();
    for (int i = 0; i < requests.size(); i++) {
      RawRequest request = requests.get(i);
      RequestHeader header = new RequestHeader(xids.get(i), request.opcode());
      Record body = request.body().build(context);
      if (!client.send(body == null ? WireClient.frame(header) : WireClient.frame(header, body)))
        break;
    }
    List<Frame> frames = new ArrayList<>();
    for (int responses = 0; responses < requests.size(); ) {
      byte[] payload = client.receive();
      if (payload == null) {
        close();
        return frames;
      }
      Frame frame = new Frame(payload);
      frames.add(frame);
      if (frame.isEvent()) continue;
      int expected = xids.get(responses++);
      if (frame.header().getXid() != expected)
        throw new IOException(
            "Received the response to xid %d instead of xid %d"
                .formatted(frame.header().getXid(), expected));
      // Errors and responses to ping, auth and setWatches expose no state, so they do not advance
      // the zxid.
      if (frame.header().getErr() == 0 && expected > 0)
        lastZxidSeen = Math.max(lastZxidSeen, frame.header().getZxid());
    }
    return frames;
  }

  /**
   * Resumes the session on a new connection while the old one is still open.
   *
   * @return whether the server closed the old connection
   */
  boolean resumeOnNewConnection() throws IOException {
    try (WireClient old = connection) {
      connect();
      return old != null && old.receive() == null;
    }
  }

  /** Drops the connection, and waits until the server has closed its side. */
  void disconnect() throws IOException {
    if (connection != null) connection.disconnect();
    connection = null;
  }

  @Override
  public void close() throws IOException {
    if (connection != null) connection.close();
    connection = null;
  }

  private int xid(RawRequest request) {
    return switch (request.opcode()) {
      case OpCode.ping -> -2;
      case OpCode.auth -> -4;
      case OpCode.setWatches, OpCode.setWatches2 -> -8;
      default -> ++lastXid;
    };
  }
}
