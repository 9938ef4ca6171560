package dev.muster.protocol.zookeeper;

import dev.muster.compat.zookeeper.ZnodeSessions;
import dev.muster.compat.zookeeper.model.ZnodeSession;
import dev.muster.store.core.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.jute.BinaryInputArchive;

/**
 * A client's first frame, which opens or resumes a session.
 *
 * @param lastZxidSeen the client's last zxid; the client is never served an older state
 * @param session 0 for a new session
 * @param hasReadOnlyFlag whether the frame has the read-only flag, which very old clients omit
 * @param canBeReadOnly whether the client accepts a read-only server
 */
record Handshake(
    long lastZxidSeen,
    int timeoutMillis,
    long session,
    Bytes password,
    boolean hasReadOnlyFlag,
    boolean canBeReadOnly) {
  static Handshake read(ByteArrayInputStream frame) throws IOException {
    BinaryInputArchive in = BinaryInputArchive.getArchive(frame);
    int version = in.readInt("protocolVersion");
    if (version != 0) {
      throw new IOException(
          "Unsupported protocol version " + version + ". Only version 0 is supported.");
    }
    long lastZxidSeen = in.readLong("lastZxidSeen");
    int timeout = in.readInt("timeOut");
    long session = in.readLong("sessionId");
    byte[] password = in.readBuffer("passwd");
    boolean hasReadOnlyFlag = frame.available() > 0;
    return new Handshake(
        lastZxidSeen,
        timeout,
        session,
        password == null ? Bytes.NONE : Bytes.wrap(password),
        hasReadOnlyFlag,
        hasReadOnlyFlag && in.readBool("readOnly"));
  }

  byte[] response(ZnodeSession opened, boolean isReadOnly) {
    WriteOnlyRecord response =
        (out, tag) -> {
          out.writeInt(0, "protocolVersion");
          out.writeInt(opened.timeoutMillis(), "timeOut");
          out.writeLong(opened.id(), "sessionId");
          out.writeBuffer(opened.password().array(), "passwd");
          if (hasReadOnlyFlag) {
            out.writeBool(isReadOnly, "readOnly");
          }
        };
    return OutputBuffer.encode(response);
  }

  /** Opens or resumes the session. Fails if the client should try another node. */
  CompletableFuture<ZnodeSession> open(ServerContext server, String address, boolean isReadOnly) {
    if (isReadOnly && (!canBeReadOnly || session != 0)) {
      // An existing session may have expired, and its client would not find out.
      return CompletableFuture.failedFuture(new IOException("The session requires a quorum."));
    }
    ZnodeSessions sessions = server.znodes().sessions();
    int timeout = server.settings().negotiateTimeout(timeoutMillis);
    return sessions
        .catchUp(lastZxidSeen)
        .thenCompose(caughtUp -> {
          if (session != 0) {
            return sessions.resume(session, password, timeout);
          }
          return isReadOnly
              ? sessions.openReadOnly(timeout, lastZxidSeen)
              : sessions.open(timeout, address);
        });
  }
}
