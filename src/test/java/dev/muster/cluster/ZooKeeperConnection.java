package dev.muster.cluster;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.WatcherEvent;

/** A raw ZooKeeper connection that sends no pings and never closes its session. */
final class ZooKeeperConnection implements AutoCloseable {
  private static final int READ_TIMEOUT_MILLIS = 60_000;

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private final ConnectResponse opened = new ConnectResponse();

  ZooKeeperConnection(int port, int timeoutMillis) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(READ_TIMEOUT_MILLIS);
    in = new DataInputStream(socket.getInputStream());
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    send(new ConnectRequest(0, 0, timeoutMillis, 0, new byte[16], false));
    receive(opened);
  }

  long session() {
    return opened.getSessionId();
  }

  byte[] password() {
    return opened.getPasswd();
  }

  /**
   * Creates an ephemeral node. Throws {@link java.io.EOFException} if the server closes the
   * connection.
   */
  void createEphemeral(String path) throws IOException {
    send(
        new RequestHeader(1, ZooDefs.OpCode.create),
        new CreateRequest(
            path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL.toFlag()));
    ReplyHeader header = new ReplyHeader();
    receive(header);
    if (header.getErr() != 0) {
      throw new IOException("rejected with " + header.getErr());
    }
  }

  /** Sets an exists watch on each path, and returns the result of the last request. */
  Code watch(List<String> paths) throws IOException {
    for (String path : paths) {
      send(new RequestHeader(1, ZooDefs.OpCode.exists), new ExistsRequest(path, true));
    }
    ReplyHeader header = new ReplyHeader();
    for (int i = 0; i < paths.size(); i++) {
      receive(header);
    }
    return Code.get(header.getErr());
  }

  /** Restores exists watches. Like the real client, it ignores the result. */
  void restoreWatches(List<String> paths) throws IOException {
    send(
        new RequestHeader(-8, ZooDefs.OpCode.setWatches),
        new SetWatches(0, List.of(), paths, List.of()));
    receive(new ReplyHeader());
  }

  /** Requests a node's data repeatedly, and reads no response. */
  void requestData(String path, int times) throws IOException {
    try {
      for (int i = 0; i < times; i++) {
        send(new RequestHeader(1, ZooDefs.OpCode.getData), new GetDataRequest(path, false));
      }
    } catch (SocketException disconnected) {
      close();
    }
  }

  WatcherEvent nextEvent() throws IOException {
    WatcherEvent event = new WatcherEvent();
    receive(new ReplyHeader(), event);
    return event;
  }

  private void send(Record... records) throws IOException {
    ByteArrayOutputStream frame = new ByteArrayOutputStream();
    for (Record each : records) {
      each.serialize(BinaryOutputArchive.getArchive(frame), "");
    }
    out.writeInt(frame.size());
    frame.writeTo(out);
    out.flush();
  }

  /** Reads a frame and deserializes the records at its start. */
  private void receive(Record... records) throws IOException {
    byte[] frame = new byte[in.readInt()];
    in.readFully(frame);
    BinaryInputArchive archive = BinaryInputArchive.getArchive(new ByteArrayInputStream(frame));
    for (Record each : records) {
      each.deserialize(archive, "");
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
