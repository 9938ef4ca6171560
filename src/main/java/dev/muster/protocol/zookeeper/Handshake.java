package dev.muster.protocol.zookeeper;

import dev.muster.core.Bytes;
import dev.muster.core.Command;
import dev.muster.core.Reply;
import dev.muster.core.Session;
import dev.muster.core.State;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;
import org.jspecify.annotations.Nullable;

/**
 * A client's first frame: it wants a session, or to go on with the one that it has.
 *
 * @param seen the newest revision that the client knows of; it is never shown anything older
 * @param session 0 for a new one
 * @param knowsReadOnly whether the client speaks of read-only servers; very old ones do not
 * @param canBeReadOnly whether it is content with one
 */
record Handshake(
    long seen,
    int timeoutMillis,
    long session,
    Bytes password,
    boolean knowsReadOnly,
    boolean canBeReadOnly) {
  private static final int PASSWORD_BYTES = 16;

  /**
   * What the client is given.
   *
   * @param held absent if there is no such session any more, or if the password is another one's
   */
  record Opened(Connection.@Nullable Held held, Bytes password) {
    static final Opened REFUSED = new Opened(null, Bytes.wrap(new byte[PASSWORD_BYTES]));
  }

  static Handshake read(ByteArrayInputStream frame) throws IOException {
    BinaryInputArchive in = BinaryInputArchive.getArchive(frame);
    int version = in.readInt("protocolVersion");
    if (version != 0) {
      throw new IOException(
          "Unsupported protocol version " + version + ". Only version 0 is supported.");
    }
    long seen = in.readLong("lastZxidSeen");
    int timeout = in.readInt("timeOut");
    long session = in.readLong("sessionId");
    byte[] password = in.readBuffer("passwd");
    boolean knowsReadOnly = frame.available() > 0;
    return new Handshake(
        seen,
        timeout,
        session,
        password == null ? Bytes.NONE : Bytes.wrap(password),
        knowsReadOnly,
        knowsReadOnly && in.readBool("readOnly"));
  }

  byte[] answer(Opened opened, boolean isReadOnly) {
    Connection.Held held = opened.held();
    return Outbox.encode(
        new Sent() {
          @Override
          public void serialize(OutputArchive out, String tag) throws IOException {
            out.writeInt(0, "protocolVersion");
            out.writeInt(held == null ? 0 : held.timeoutMillis(), "timeOut");
            out.writeLong(held == null ? 0 : held.session(), "sessionId");
            out.writeBuffer(opened.password().array(), "passwd");
            if (knowsReadOnly) {
              out.writeBool(isReadOnly, "readOnly");
            }
          }
        });
  }

  /** A record that is only written. */
  private abstract static class Sent implements Record {
    @Override
    public void deserialize(org.apache.jute.InputArchive in, String tag) {
      throw new UnsupportedOperationException("The server does not deserialize responses.");
    }
  }

  /** Opens the session, or takes it over. Fails where another node may do better. */
  CompletableFuture<Opened> open(ServerContext door, String address, boolean isReadOnly) {
    if (isReadOnly && (!canBeReadOnly || session != 0)) {
      // As there: a session that exists may be over by now, and its client would not hear of it.
      return CompletableFuture.failedFuture(new IOException("The session requires a quorum."));
    }
    return door.ledger()
        .at(seen)
        .orTimeout(ZooKeeperLimits.CATCH_UP_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .thenCompose(
            state ->
                isReadOnly
                    ? createForReading(door)
                    : session == 0 ? create(door, address) : takeOver(door));
  }

  /** A session that only this connection knows. */
  private CompletableFuture<Opened> createForReading(ServerContext door) {
    int timeout = door.settings().negotiate(timeoutMillis);
    Command.OpenSession unsaid = door.sessions().newSession(timeout, "");
    Connection.Held held = new Connection.Held(unsaid.id(), 0, timeout);
    return reached(door, seen, new Opened(held, unsaid.secret()));
  }

  private CompletableFuture<Opened> create(ServerContext door, String address) {
    int timeout = door.settings().negotiate(timeoutMillis);
    door.ensureOwnNodes();
    Command.OpenSession open =
        door.sessions().newSession(timeout, "ZooKeeper client at " + address);
    return door.ledger()
        .submit(open)
        .thenCompose(
            reply ->
                reply instanceof Reply.Done done
                    ? reached(
                        door,
                        done.revision(),
                        new Opened(new Connection.Held(open.id(), 0, timeout), open.secret()))
                    : CompletableFuture.failedFuture(
                        new IOException("The session limit has been reached.")));
  }

  private CompletableFuture<Opened> takeOver(ServerContext door) {
    Session known = door.ledger().local().sessions().get(session);
    return known != null
        ? takeOver(door, known)
        // It may have been opened on another node a moment ago.
        : door.ledger().fresh().thenCompose(state -> takeOver(door, find(state)));
  }

  private @Nullable Session find(State state) {
    return state.sessions().get(session);
  }

  private CompletableFuture<Opened> takeOver(ServerContext door, @Nullable Session known) {
    if (known == null || !MessageDigest.isEqual(known.secret().array(), password.array())) {
      return CompletableFuture.completedFuture(Opened.REFUSED);
    }
    long holder = ThreadLocalRandom.current().nextLong() | 1; // never that of the first
    int timeout = door.settings().negotiate(timeoutMillis);
    Connection.Held held = new Connection.Held(session, holder, timeout);
    CompletableFuture<Reply> taken = door.ledger().submit(new Command.HoldSession(session, holder));
    return (known.ttlMillis() == timeout
            ? taken
            : taken.thenCompose(
                reply -> door.ledger().submit(new Command.SetTimeToLive(session, timeout))))
        .thenCompose(
            reply ->
                reply instanceof Reply.Done done
                    ? reached(door, done.revision(), new Opened(held, password))
                    : CompletableFuture.completedFuture(Opened.REFUSED));
  }

  private static CompletableFuture<Opened> reached(
      ServerContext door, long revision, Opened opened) {
    CompletableFuture<Opened> reached = new CompletableFuture<>();
    door.view().reach(revision, () -> reached.complete(opened));
    return reached;
  }
}
