package dev.muster.protocol.zookeeper;

import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.compat.zookeeper.model.ZnodeException;
import dev.muster.compat.zookeeper.model.ZnodeSession;
import dev.muster.compat.zookeeper.read.ClientWatches;
import dev.muster.compat.zookeeper.read.ZnodeReader;
import dev.muster.compat.zookeeper.read.ZnodeSnapshot;
import dev.muster.compat.zookeeper.write.ZnodeTransaction;
import dev.muster.service.Errors;
import dev.muster.store.core.LimitExceededException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SyncRequest;
import org.apache.zookeeper.proto.SyncResponse;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Decodes and dispatches one client's requests, and responds in order. Runs on the connection's
 * event loop, except for the completion of writes.
 */
final class RequestDispatcher {
  private static final Logger LOG = Logger.getLogger(RequestDispatcher.class);
  private static final int PING_XID = -2;

  private final ServerContext server;
  private final ZooKeeperClientConnection connection;
  private final OutputBuffer output;
  private final RequestPipeline pipeline;
  private final AuthRequests auth;
  private final AtomicLong requestCount = new AtomicLong();

  /** The newest revision sent in a response. */
  private long lastZxid;

  /** Set while a closeSession request waits for earlier responses. */
  private boolean isSessionClosePending;

  /** Set after an unknown opcode. Later requests would get no response, so they must not run. */
  private boolean isClosing;

  /** The newest snapshot that a response used. Retained only while requests are pending. */
  private @Nullable ZnodeSnapshot lastSnapshot;

  RequestDispatcher(
      ServerContext server,
      ZooKeeperClientConnection connection,
      OutputBuffer output,
      RequestPipeline pipeline) {
    this.server = server;
    this.connection = connection;
    this.output = output;
    this.pipeline = pipeline;
    this.auth = new AuthRequests(server, connection, this::respondWithoutZxid);
  }

  /**
   * Handles one request.
   *
   * @throws IOException if its header is malformed, which makes the connection unusable
   */
  void handle(ByteArrayInputStream frame) throws IOException {
    if (isClosing) {
      return;
    }
    BinaryInputArchive in = BinaryInputArchive.getArchive(frame);
    RequestHeader header = Jute.read(new RequestHeader(), in);
    int xid = header.getXid();
    requestCount.incrementAndGet();
    server.stats().requests.increment();
    try {
      dispatch(xid, header.getType(), in);
    } catch (IOException | RuntimeException malformed) {
      LOG.debugf(
          malformed, "%s: malformed request of type %d", connection.remote(), header.getType());
      pipeline.read(() -> respond(xid, KeeperCode.MARSHALLING_ERROR, null));
    }
  }

  /** Returns the number of requests received. Thread-safe. */
  long requestCount() {
    return requestCount.get();
  }

  private void dispatch(int xid, int type, BinaryInputArchive in) throws IOException {
    if (!auth.admit(xid, type)) {
      return;
    }
    if (connection.isReadOnly() && ZooKeeperOperation.requiresQuorum(type)) {
      pipeline.read(() -> respond(xid, KeeperCode.NOT_READ_ONLY, null));
      return;
    }
    if (ZooKeeperOperation.isWrite(type)
        && type != OpCode.CHECK) { // CHECK is valid only in a multi.
      write(xid, List.of(ZooKeeperOperation.read(type, in)), false);
      return;
    }
    ReadRequest query = ReadRequest.decode(type, in, server.responses());
    if (query != null) {
      if (query.watches()) {
        pipeline.read(() -> readAndWatch(xid, query));
      } else {
        ZnodeSnapshot arrivalSnapshot = server.view().snapshot();
        pipeline.readWithoutBarrier(() -> read(xid, query, arrivalSnapshot));
      }
      return;
    }
    Consumer<ClientWatches> change = WatchRequests.decode(type, in);
    if (change != null) {
      Record body = type == OpCode.ADD_WATCH ? new ErrorResponse(KeeperCode.OK) : null;
      pipeline.read(() -> watch(xid, change, body));
      return;
    }
    switch (type) {
      case OpCode.PING -> connection.waitFor(connection.renewSession(), this::ping);
      case OpCode.MULTI -> write(xid, MultiRecord.read(in, true), true);
      case OpCode.SYNC -> sync(xid, Jute.read(new SyncRequest(), in).getPath());
      case OpCode.AUTH -> auth.addAuth(xid, Jute.read(new AuthPacket(), in));
      case OpCode.SASL -> auth.sasl(xid, Jute.read(new GetSASLRequest(), in));
      case OpCode.WHO_AM_I ->
          pipeline.read(
              () -> respond(xid, KeeperCode.OK, Jute.whoAmI(connection.caller().whoAmI())));
      case OpCode.CLOSE_SESSION -> closeSession(xid);
      case OpCode.RECONFIG -> pipeline.read(() -> respond(xid, KeeperCode.RECONFIG_DISABLED, null));
      default -> rejectUnknown(xid);
    }
  }

  /** Responds after all earlier requests and then disconnects, as ZooKeeper does. */
  private void rejectUnknown(int xid) {
    isClosing = true;
    pipeline.read(() -> {
      respondWithoutZxid(xid, KeeperCode.UNIMPLEMENTED, null);
      connection.closeAfterResponses();
    });
  }

  /** Responds with the latest revision. */
  private void respond(int xid, int error, @Nullable Record body) {
    respond(xid, server.view().snapshot(), error, body);
  }

  /**
   * Queues a response.
   *
   * @param snapshot the snapshot that the response reflects, or null if it exposes no state
   */
  private void respond(
      int xid, @Nullable ZnodeSnapshot snapshot, int error, @Nullable Record body) {
    if (snapshot != null) {
      lastSnapshot =
          pipeline.isIdle()
              ? null
              : newer(
                  snapshot, lastSnapshot); // An idle connection must not retain an old snapshot.
      lastZxid = Math.max(lastZxid, snapshot.revision());
    }
    output.addResponse(xid, lastZxid, error, body);
  }

  private static ZnodeSnapshot newer(ZnodeSnapshot one, @Nullable ZnodeSnapshot other) {
    return other == null || other.revision() < one.revision() ? one : other;
  }

  /** Responds with zxid 0, for requests that do not involve the tree. */
  private void respondWithoutZxid(int xid, int error, @Nullable Record body) {
    if (pipeline.isIdle()) {
      // A pending response may have to precede the events.
      output.releaseEvents(server.view().snapshot().revision());
    }
    output.addResponse(xid, 0, error, body);
  }

  /** Responds ahead of pending requests. */
  private void ping() {
    server.stats().reads.record(0);
    respond(PING_XID, pipeline.isIdle() ? server.view().snapshot() : null, KeeperCode.OK, null);
  }

  /** Serves a read that sets a watch. It uses the latest state, because watches start there. */
  private void readAndWatch(int xid, ReadRequest query) {
    server.view().withWatches(connection, watches -> read(xid, query, watches.reader()));
  }

  /**
   * Serves a read. If later writes are already in flight, the latest state may include them, so it
   * uses an older snapshot that covers the earlier writes and everything the client had seen.
   *
   * @param arrivalSnapshot the snapshot when the request arrived
   */
  private void read(int xid, ReadRequest query, ZnodeSnapshot arrivalSnapshot) {
    ZnodeSnapshot state =
        pipeline.hasLaterWritesInFlight()
            ? newer(arrivalSnapshot, lastSnapshot)
            : server.view().snapshot();
    read(xid, query, new ZnodeReader(state, connection));
  }

  private void read(int xid, ReadRequest query, ZnodeReader reader) {
    ZnodeSnapshot snapshot = reader.snapshot();
    if (!connection.isReadOnly() && !snapshot.hasSession(connection.sessionId())) {
      connection.close(); // The client learns that its session has expired when it reconnects.
      return;
    }
    try {
      respond(xid, snapshot, KeeperCode.OK, query.response().apply(reader));
    } catch (ZnodeException rejected) {
      respond(xid, snapshot, rejected.code(), null);
    }
  }

  private void watch(int xid, Consumer<ClientWatches> change, @Nullable Record body) {
    server
        .view()
        .withWatches(
            connection,
            watches -> {
              try {
                change.accept(watches);
                respond(xid, KeeperCode.OK, body);
              } catch (ZnodeException rejected) {
                respond(xid, rejected.code(), null);
              }
            });
  }

  private void sync(int xid, @Nullable String path) {
    if (!server.znodes().maySync(connection.caller(), path)) {
      pipeline.read(() -> respond(xid, KeeperCode.NO_AUTH, null));
      return;
    }
    pipeline.sync(slot ->
        whenDone(
            server.znodes().sync(),
            revision ->
                completeAt(
                    revision, slot, () -> respond(xid, KeeperCode.OK, new SyncResponse(path)))));
  }

  /** Marks the request as ready once the view reaches the revision. */
  private void completeAt(long revision, RequestPipeline.Slot slot, Runnable sendResponse) {
    server.view().whenAt(revision, () -> slot.complete(sendResponse));
  }

  /** Disconnects on failure: the outcome of this request, and of all later ones, is unknown. */
  private <T> void whenDone(CompletableFuture<T> future, Consumer<T> onSuccess) {
    var _ =
        future
            .thenAccept(onSuccess)
            .whenComplete((done, failure) -> {
              if (failure != null) {
                // Errors.of logs unexpected failures as errors.
                LOG.debugf(
                    "Disconnecting %s: %s", connection.remote(), Errors.of(failure).detail());
                connection.closeAsync();
              }
            });
  }

  private void write(int xid, List<ZooKeeperOperation> operations, boolean isMulti) {
    ZnodeTransaction transaction = server.znodes().begin(connection.caller(), session());
    operations.forEach(operation -> operation.addTo(transaction));
    var write = new Write(xid, operations, isMulti);
    pipeline.write(slot -> commit(write, transaction, slot));
  }

  private record Write(int xid, List<ZooKeeperOperation> operations, boolean isMulti) {}

  private void commit(Write write, ZnodeTransaction transaction, RequestPipeline.Slot slot) {
    List<ZnodeTransaction.Result> denied = transaction.denied();
    if (denied != null) {
      slot.complete(() -> sendResults(write, null, denied));
      return;
    }
    try {
      whenDone(
          transaction.commit(),
          commit ->
              completeAt(commit.snapshot().revision(), slot, () -> onCommitted(write, commit)));
    } catch (LimitExceededException tooLarge) {
      LOG.debugf("%s: %s", connection.remote(), tooLarge.getMessage());
      slot.complete(() -> respond(write.xid(), null, KeeperCode.BAD_ARGUMENTS, null));
    }
  }

  private void onCommitted(Write write, ZnodeTransaction.Commit commit) {
    if (commit.snapshot().revision() > commit.revision() && pipeline.hasLaterWritesInFlight()) {
      connection.close(); // Queued reads need the state right after this write, which is gone.
    } else {
      sendResults(write, commit.snapshot(), commit.results());
    }
  }

  private void sendResults(
      Write write, @Nullable ZnodeSnapshot snapshot, List<ZnodeTransaction.Result> results) {
    List<MultiRecord.Result> encoded = new ArrayList<>(results.size());
    for (int i = 0; i < results.size(); i++) {
      encoded.add(write.operations().get(i).encode(results.get(i)));
    }
    if (write.isMulti()) {
      respond(write.xid(), snapshot, KeeperCode.OK, MultiRecord.of(encoded));
    } else {
      MultiRecord.Result result = encoded.get(0);
      respond(
          write.xid(),
          snapshot,
          result.error(),
          result.type() == OpCode.ERROR ? null : result.body());
    }
  }

  private ZnodeSession session() {
    return Objects.requireNonNull(connection.session(), "Received a request before the handshake.");
  }

  /**
   * Closes the session after all earlier responses are sent, because closing it disconnects the
   * client.
   */
  private void closeSession(int xid) {
    isSessionClosePending = true;
    pipeline.read(() ->
        pipeline.write(slot ->
            whenDone(
                endSession(), revision -> completeAt(revision, slot, () -> respondAndClose(xid)))));
  }

  private CompletableFuture<Long> endSession() {
    isSessionClosePending = false;
    return connection.isReadOnly()
        ? CompletableFuture.completedFuture(lastZxid)
        : server.znodes().sessions().close(session());
  }

  /** Cleans up after a disconnect. Some clients disconnect right after sending closeSession. */
  void onDisconnect() {
    if (isSessionClosePending) {
      var _ = endSession();
    }
    pipeline.clear();
  }

  private void respondAndClose(int xid) {
    respond(xid, KeeperCode.OK, null);
    connection.closeAfterResponses();
  }
}
