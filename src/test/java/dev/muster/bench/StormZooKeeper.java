package dev.muster.bench;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.core.parsetools.RecordParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.RequestHeader;

/**
 * A ZooKeeper watcher of a {@link Storm}. Like Curator's {@code PathChildrenCache}, it lists the
 * children again after each event and reads the new ones. It does not read the instances that
 * existed before.
 */
final class StormZooKeeper {
  private static final int SESSION_MILLIS = 40_000;
  private static final int EVENT_XID = -1;
  private static final int CHILDREN_XID = 1;
  private static final int DATA_XID = 2;
  private static final int ERROR_AT = 12;
  private static final int STAT_BYTES = 68;

  private final Storm storm;
  private final int watcher;
  private final NetSocket socket;
  private final String path;
  private final Buffer getChildren;
  private final RecordParser frames;
  private boolean expectsLength = true;
  private boolean isConnected;
  private int newestSerial = -1;

  private StormZooKeeper(Storm storm, int watcher, NetSocket socket) {
    this.storm = storm;
    this.watcher = watcher;
    this.socket = socket;
    this.path = "/services/default/" + storm.service;
    this.getChildren =
        frame(
            new RequestHeader(CHILDREN_XID, OpCode.getChildren2),
            new GetChildren2Request(path, true));
    this.frames = RecordParser.newFixed(Integer.BYTES, socket);
  }

  static void watch(Storm storm, int watcher) {
    NetClient client = storm.vertx.createNetClient();
    storm.retain(client);
    client
        .connect(storm.server.zooKeeperPort(), Storm.HOST)
        .onSuccess(socket -> new StormZooKeeper(storm, watcher, socket).connect())
        .onFailure(storm::fail);
  }

  private void connect() {
    frames.handler(bytes -> {
      frames.fixedSizeMode(expectsLength ? bytes.getInt(0) : Integer.BYTES);
      expectsLength = !expectsLength;
      if (expectsLength) {
        receive(bytes);
      }
    });
    socket.closeHandler(closed -> storm.fail(new IOException("The server closed a connection")));
    socket.write(frame(new ConnectRequest(0, 0, SESSION_MILLIS, 0, new byte[16], false)));
  }

  private void receive(Buffer frame) {
    if (!isConnected) {
      isConnected = true;
      socket.write(getChildren);
    } else if (frame.getInt(0) == EVENT_XID) {
      storm.onOtherResponse(frame.length());
      socket.write(getChildren);
    } else if (frame.getInt(ERROR_AT) != 0) {
      storm.fail(new IOException("ZooKeeper error " + frame.getInt(ERROR_AT)));
    } else if (frame.getInt(0) == CHILDREN_XID) {
      storm.onList(
          watcher,
          frame.length(),
          () -> StormApi.serials(frame.toString(StandardCharsets.ISO_8859_1)));
      readNewChildren(frame);
    } else {
      storm.onOtherResponse(frame.length());
    }
  }

  /**
   * Reads the children from the end of the list, where the new ones are because Muster sorts them.
   */
  private void readNewChildren(Buffer list) {
    int known = newestSerial;
    for (int end = list.length() - STAT_BYTES; ; end -= Integer.BYTES + StormApi.ID_CHARS) {
      String id = list.getString(end - StormApi.ID_CHARS, end);
      int serial = StormApi.serials(id).nextSetBit(0);
      newestSerial = Math.max(newestSerial, serial);
      if (known < 0 || serial <= known) {
        return;
      }
      socket.write(
          frame(
              new RequestHeader(DATA_XID, OpCode.getData),
              new GetDataRequest(path + "/" + id, false)));
    }
  }

  /** Serializes the records with a length prefix. */
  private static Buffer frame(Record... records) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      for (Record each : records) {
        each.serialize(BinaryOutputArchive.getArchive(bytes), "");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Buffer.buffer().appendInt(bytes.size()).appendBytes(bytes.toByteArray());
  }
}
