package dev.muster.protocol.zookeeper;

import dev.muster.core.Event;
import dev.muster.core.LimitExceededException;
import dev.muster.core.Path;
import dev.muster.core.Reply;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetSASLResponse;
import org.apache.zookeeper.proto.SyncRequest;
import org.apache.zookeeper.proto.SyncResponse;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Reads what one client asks for, has it done by the part that knows how, and answers in order. On
 * the connection's event loop, but for the completion of writes.
 */
final class Requests {
  private static final Logger LOG = Logger.getLogger(Requests.class);
  private static final int PING_XID = -2;

  private final ServerContext door;
  private final Connection connection;
  private final Outbox out;
  private final Pipeline pipeline;

  private final AtomicLong received = new AtomicLong();

  /** The newest revision that the client has heard of. */
  private long told;

  /** It has ended its session, and that waits for answers before. */
  private boolean isLeaving;

  /** Set after an unknown opcode. Later requests would get no response, so they must not run. */
  private boolean isClosing;

  /** The newest state that answers came from, as long as other requests wait. */
  private @Nullable State shown;

  Requests(ServerContext door, Connection connection, Outbox out, Pipeline pipeline) {
    this.door = door;
    this.connection = connection;
    this.out = out;
    this.pipeline = pipeline;
  }

  /**
   * Takes one request.
   *
   * @throws IOException if it is none; then the connection is of no use
   */
  void take(ByteArrayInputStream frame) throws IOException {
    if (isClosing) {
      return;
    }
    BinaryInputArchive in = BinaryInputArchive.getArchive(frame);
    RequestHeader header = new RequestHeader();
    header.deserialize(in, "header");
    int xid = header.getXid();
    received.incrementAndGet();
    door.figures().received();
    try {
      request(xid, header.getType(), in);
    } catch (IOException | RuntimeException malformed) {
      LOG.debugf(
          malformed, "%s: malformed request of type %d", connection.remote(), header.getType());
      pipeline.read(() -> answer(xid, KeeperCode.MARSHALLING_ERROR, null));
    }
  }

  /** How many have come. Any thread. */
  long received() {
    return received.get();
  }

  private void request(int xid, int type, BinaryInputArchive in) throws IOException {
    if (connection.isReadOnly() && Operation.takesMajority(type)) {
      pipeline.read(() -> answer(xid, KeeperCode.NOT_READ_ONLY, null));
      return;
    }
    if (Operation.isWrite(type) && type != OpCode.CHECK) { // which is only for multi
      write(xid, List.of(Operation.read(type, in)), false);
      return;
    }
    Reads.Query query = Reads.parse(type, in);
    if (query != null) {
      if (query.watches()) {
        pipeline.read(() -> lookAndWatch(xid, query));
      } else {
        State asked = door.view().state();
        pipeline.readAside(() -> look(xid, query, asked));
      }
      return;
    }
    WatchRequests.Change change = WatchRequests.parse(type, in);
    if (change != null) {
      pipeline.read(() -> watch(xid, change));
      return;
    }
    switch (type) {
      case OpCode.PING -> ping();
      case OpCode.MULTI -> write(xid, MultiRecord.read(in, true), true);
      case OpCode.SYNC -> sync(xid, Reads.read(new SyncRequest(), in).getPath());
      case OpCode.AUTH -> authenticate(xid, Reads.read(new AuthPacket(), in));
      case OpCode.SASL -> answerAside(xid, KeeperCode.OK, new SetSASLResponse()); // not set up
      case OpCode.WHO_AM_I ->
          pipeline.read(
              () ->
                  answer(
                      xid, KeeperCode.OK, connection.credentials().whoAmI(connection.visitor())));
      case OpCode.CLOSE_SESSION -> closeSession(xid);
      case OpCode.RECONFIG -> pipeline.read(() -> answer(xid, KeeperCode.RECONFIG_DISABLED, null));
      default -> rejectUnknown(xid);
    }
  }

  /** Responds after all earlier requests and then disconnects, as ZooKeeper does. */
  private void rejectUnknown(int xid) {
    isClosing = true;
    pipeline.read(
        () -> {
          answerAside(xid, KeeperCode.UNIMPLEMENTED);
          connection.closeBehindAnswers();
        });
  }

  /** Answers in turn, from the newest state. */
  private void answer(int xid, int error, @Nullable Record body) {
    answer(xid, door.view().state(), error, body);
  }

  /**
   * Answers in turn.
   *
   * @param from how things are that the answer shows; absent if it shows nothing of them
   */
  private void answer(int xid, @Nullable State from, int error, @Nullable Record body) {
    if (from != null) {
      shown = pipeline.isIdle() ? null : newer(from, shown); // old states take memory
      told = Math.max(told, from.revision());
    }
    out.answer(xid, told, error, body);
  }

  private static State newer(State one, @Nullable State other) {
    return other == null || other.revision() < one.revision() ? one : other;
  }

  /** Answers what has nothing to do with the tree, and so with no revision. */
  private void answerAside(int xid, int error) {
    answerAside(xid, error, null);
  }

  private void answerAside(int xid, int error, @Nullable Record body) {
    if (pipeline.isIdle()) { // otherwise an answer from before an event may follow
      out.release(door.view().state().revision());
    }
    out.answer(xid, 0, error, body);
  }

  /** Says that this node lives, before all that waits. */
  private void ping() {
    door.figures().answered(0);
    if (pipeline.isIdle()) {
      answer(PING_XID, KeeperCode.OK, null);
    } else {
      answer(PING_XID, null, KeeperCode.OK, null);
    }
  }

  // ---- who it is

  private void authenticate(int xid, AuthPacket packet) {
    String token = Credentials.token(packet);
    if (token == null || door.visitors().know(token)) {
      remember(xid, packet);
    } else {
      // It may have been made on another node a moment ago, and clients do not try again.
      connection.waitFor(door.ledger().fresh(), () -> remember(xid, packet));
    }
  }

  private void remember(int xid, AuthPacket packet) {
    try {
      connection.authenticate(packet);
      answerAside(xid, KeeperCode.OK);
    } catch (RequestException unknown) {
      answerAside(xid, unknown.code());
      connection.closeBehindAnswers();
    }
  }

  // ---- reads

  /** Watches begin at the newest state. */
  private void lookAndWatch(int xid, Reads.Query query) {
    door.view()
        .watching(
            watches -> {
              look(xid, query, new Reads(door.view().state(), connection, watches));
              return true;
            });
  }

  /**
   * Where writes have overtaken the read, the newest state may hold their effects. What it has to
   * see is older: the writes before it, and what the client knew when it asked.
   *
   * @param asked how things were when the request came
   */
  private void look(int xid, Reads.Query query, State asked) {
    State state = pipeline.isOvertaken() ? newer(asked, shown) : door.view().state();
    look(xid, query, new Reads(state, connection, null));
  }

  private void look(int xid, Reads.Query query, Reads reads) {
    if (!isAlive(reads.state())) {
      return;
    }
    try {
      answer(xid, reads.state(), KeeperCode.OK, query.answer().apply(reads));
    } catch (RequestException refused) {
      answer(xid, reads.state(), refused.code(), null);
    }
  }

  /** Whether the session lives; if not, the client learns of it when it connects again. */
  private boolean isAlive(State state) {
    if (connection.isReadOnly() || state.sessions().containsKey(connection.session())) {
      return true;
    }
    connection.close();
    return false;
  }

  private void watch(int xid, WatchRequests.Change change) {
    door.view()
        .watching(
            watches -> {
              try {
                answer(xid, KeeperCode.OK, change.apply(door.view().state(), watches, connection));
              } catch (RequestException refused) {
                answer(xid, refused.code(), null);
              }
              return true;
            });
  }

  private void sync(int xid, @Nullable String path) {
    Path asked = ClientPaths.resolve(door.ledger().local(), path);
    if (!connection.visitor().sees(asked == null ? Path.ROOT : asked)) {
      pipeline.read(() -> answer(xid, KeeperCode.NO_AUTH, null)); // it costs the cluster an entry
      return;
    }
    pipeline.sync(
        turn ->
            whenDone(
                door.ledger().fresh(),
                state ->
                    readyAt(
                        state.revision(),
                        turn,
                        () -> answer(xid, KeeperCode.OK, new SyncResponse(path)))));
  }

  /** A request can be answered as soon as the view holds what it is about. */
  private void readyAt(long revision, Pipeline.Turn turn, Runnable answer) {
    door.view().reach(revision, () -> turn.ready(answer));
  }

  /** Where something fails, what became of it is unknown, and of all behind it: that is the end. */
  private <T> void whenDone(CompletableFuture<T> future, Consumer<T> then) {
    var unused =
        future.whenComplete(
            (value, failed) -> {
              if (failed != null) {
                connection.closeSoon();
                return;
              }
              try {
                then.accept(value);
              } catch (RuntimeException unexpected) {
                connection.failed(unexpected);
              }
            });
  }

  // ---- writes

  private void write(int xid, List<Operation> operations, boolean isMulti) {
    Connection.Held now =
        Objects.requireNonNull(connection.held(), "Received a request before the handshake.");
    Transaction transaction =
        new Transaction(
            now,
            connection.credentials(),
            connection.visitor(),
            door.quotas(),
            door.ledger().local());
    operations.forEach(transaction::add);
    pipeline.write(
        turn -> {
          List<MultiRecord.Result> foregone = transaction.foregone();
          if (foregone != null) {
            turn.ready(() -> answer(xid, null, isMulti, foregone));
            return;
          }
          try {
            whenDone(
                door.ledger().carryOut(transaction.command()),
                applied -> written(xid, transaction, isMulti, applied, turn));
          } catch (LimitExceededException tooLarge) {
            LOG.debugf("%s: %s", connection.remote(), tooLarge.getMessage());
            turn.ready(() -> answer(xid, null, KeeperCode.BAD_ARGUMENTS, null));
          }
        });
  }

  /** On a thread of the ledger's. */
  private void written(
      int xid,
      Transaction transaction,
      boolean isMulti,
      Ledger.Applied applied,
      Pipeline.Turn turn) {
    Reply reply = applied.reply();
    if (reply instanceof Reply.Refused refused && transaction.isOfConnection(refused)) {
      connection.closeSoon();
      return;
    }
    List<Event> events =
        reply instanceof Reply.Done done ? door.ledger().events(done.revision()) : List.of();
    List<MultiRecord.Result> results = transaction.results(reply, events);
    State after = applied.state(); // a refusal tells of what led to it, too
    long own =
        reply instanceof Reply.Done done ? done.revision() : ((Reply.Refused) reply).revision();
    readyAt(
        after.revision(),
        turn,
        () -> {
          if (after.revision() > own && pipeline.isOvertaken()) {
            connection.close(); // how things were in between is lost, and reads may ask for it
          } else {
            answer(xid, after, isMulti, results);
          }
        });
  }

  private void answer(
      int xid, @Nullable State from, boolean isMulti, List<MultiRecord.Result> results) {
    if (isMulti) {
      answer(xid, from, KeeperCode.OK, MultiRecord.of(results));
    } else {
      MultiRecord.Result only = results.get(0);
      boolean isError = only.type() == OpCode.ERROR;
      answer(xid, from, only.error(), isError ? null : only.body());
    }
  }

  /** When all before it is answered: without a session, the client would be cut off. */
  private void closeSession(int xid) {
    isLeaving = true;
    pipeline.read(
        () ->
            pipeline.write(
                turn ->
                    whenDone(
                        endSession(), revision -> readyAt(revision, turn, () -> sayGoodbye(xid)))));
  }

  private CompletableFuture<Long> endSession() {
    isLeaving = false;
    Connection.Held now =
        Objects.requireNonNull(connection.held(), "Received a request before the handshake.");
    return connection.isReadOnly() ? CompletableFuture.completedFuture(told) : door.close(now);
  }

  /** The client is gone. Some do not wait for any answer once they have ended their session. */
  void abandon() {
    if (isLeaving) {
      var unused = endSession();
    }
    pipeline.abandon();
  }

  private void sayGoodbye(int xid) {
    answer(xid, KeeperCode.OK, null);
    connection.closeBehindAnswers();
  }
}
