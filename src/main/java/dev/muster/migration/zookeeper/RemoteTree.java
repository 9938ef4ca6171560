package dev.muster.migration.zookeeper;

import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.store.core.Bytes;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SyncRequest;

/** A read-only ZooKeeper client for one server, which pipelines its requests. */
public final class RemoteTree implements Closeable {
  private static final int CLOSE_SESSION = -11;
  private static final int GET_DATA = 4;
  private static final int GET_ACL = 6;
  private static final int GET_CHILDREN = 8;
  private static final int SYNC = 9;
  private static final int AUTH = 100;
  private static final int AUTH_XID = -4;
  private static final int TIMEOUT_MILLIS = 30_000;

  private final String address;
  private final Socket socket;
  private final DataInputStream in;
  private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
  private int xid;

  sealed interface Result {}

  enum Unavailable implements Result {
    MISSING,
    DENIED
  }

  record Znode(Bytes data, Stat stat, List<ACL> acl, List<String> children) implements Result {}

  private RemoteTree(String address, Socket socket) throws IOException {
    this.address = address;
    this.socket = socket;
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  /**
   * Opens a session and waits until the server has caught up with its leader.
   *
   * @param credentials each as {@code SCHEME:CREDENTIAL}
   */
  public static RemoteTree connect(String address, List<String> credentials) throws IOException {
    if (!address.matches("[^,/\\s]+:\\d{1,5}")) {
      throw new IOException("'" + address + "' is not one server's HOST:PORT.");
    }
    int colon = address.lastIndexOf(':');
    var server =
        new InetSocketAddress(
            address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    var socket = new Socket();
    try {
      socket.connect(server, TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      var tree = new RemoteTree(address, socket);
      tree.openSession(credentials);
      return tree;
    } catch (IOException e) {
      socket.close();
      throw failure(address, e);
    }
  }

  private void openSession(List<String> credentials) throws IOException {
    send(new ConnectRequest(0, 0, TIMEOUT_MILLIS, 0, new byte[16], false));
    receiveFrame();
    for (String credential : credentials) {
      String[] parts = credential.split(":", 2);
      if (parts.length < 2) {
        throw new IOException("credentials must have the form SCHEME:CREDENTIAL");
      }
      send(
          new RequestHeader(AUTH_XID, AUTH),
          new AuthPacket(0, parts[0], parts[1].getBytes(StandardCharsets.UTF_8)));
      if (JuteRecords.read(new ReplyHeader(), receiveFrame()).getErr() != KeeperCode.OK) {
        throw new IOException("authentication failed");
      }
    }
    send(new RequestHeader(++xid, SYNC), new SyncRequest("/"));
    receiveFrame();
  }

  List<Result> read(List<String> paths) throws IOException {
    try {
      for (String path : paths) {
        send(new RequestHeader(++xid, GET_DATA), new GetDataRequest(path, false));
        send(new RequestHeader(++xid, GET_ACL), new GetACLRequest(path));
        send(new RequestHeader(++xid, GET_CHILDREN), new GetChildrenRequest(path, false));
      }
      List<Result> results = new ArrayList<>();
      for (String path : paths) {
        results.add(receiveZnode(path));
      }
      return results;
    } catch (IOException e) {
      throw failure(address, e);
    }
  }

  private Result receiveZnode(String path) throws IOException {
    var data = new GetDataResponse();
    var acl = new GetACLResponse();
    var children = new GetChildrenResponse();
    Unavailable unavailable = null;
    for (Record response : List.of(data, acl, children)) {
      InputArchive frame = receiveFrame();
      int code = JuteRecords.read(new ReplyHeader(), frame).getErr();
      switch (code) {
        case KeeperCode.OK -> JuteRecords.read(response, frame);
        case KeeperCode.NO_NODE -> unavailable = Unavailable.MISSING;
        case KeeperCode.NO_AUTH -> unavailable = Unavailable.DENIED;
        default -> throw new IOException("error " + code + " for " + path);
      }
    }
    if (unavailable != null) {
      return unavailable;
    }
    Bytes content = data.getData() == null ? Bytes.NONE : Bytes.wrap(data.getData());
    return new Znode(content, data.getStat(), acl.getAcl(), children.getChildren());
  }

  private void send(Record... records) throws IOException {
    var frame = new ByteArrayOutputStream();
    for (Record record : records) {
      record.serialize(BinaryOutputArchive.getArchive(frame), "request");
    }
    BinaryOutputArchive.getArchive(unsent).writeBuffer(frame.toByteArray(), "frame");
  }

  private InputArchive receiveFrame() throws IOException {
    unsent.writeTo(socket.getOutputStream());
    unsent.reset();
    return JuteRecords.archive(new ByteArrayInputStream(JuteRecords.readBlock(in)));
  }

  private static IOException failure(String address, IOException cause) {
    String reason =
        cause instanceof EOFException ? "the server closed the connection" : cause.getMessage();
    return new IOException("Cannot read znodes from %s: %s.".formatted(address, reason), cause);
  }

  @Override
  public void close() throws IOException {
    try (socket) {
      send(new RequestHeader(++xid, CLOSE_SESSION));
      receiveFrame();
    } catch (EOFException ignored) {
      // The server may disconnect before it responds.
    }
  }
}
