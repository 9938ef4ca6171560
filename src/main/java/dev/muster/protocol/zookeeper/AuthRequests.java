package dev.muster.protocol.zookeeper;

import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.compat.zookeeper.model.ZnodeException;
import dev.muster.protocol.zookeeper.sasl.SaslAuthenticator;
import dev.muster.protocol.zookeeper.sasl.SaslExchange;
import java.util.Objects;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.SetSASLResponse;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Handles one connection's {@code addauth} and SASL requests on its event loop. A failure
 * disconnects the client.
 */
final class AuthRequests {
  private static final Logger LOG = Logger.getLogger(AuthRequests.class);

  private final ServerContext server;
  private final ZooKeeperClientConnection connection;
  private final Responder responder;
  private final @Nullable SaslAuthenticator sasl;
  private final @Nullable SaslExchange exchange;

  interface Responder {
    void respond(int xid, int error, @Nullable Record body);
  }

  AuthRequests(ServerContext server, ZooKeeperClientConnection connection, Responder responder) {
    this.server = server;
    this.connection = connection;
    this.responder = responder;
    this.sasl = server.sasl();
    this.exchange = sasl == null ? null : sasl.newExchange();
  }

  /** Returns whether the request may run. Rejects it if SASL is required and has not completed. */
  boolean admit(int xid, int type) {
    if (!isSaslRequired()
        || connection.caller().hasSaslId()
        || type == OpCode.SASL
        || type == OpCode.AUTH) {
      return true;
    }
    rejectSasl(xid, "The client did not use SASL, which is required.", null);
    return false;
  }

  void addAuth(int xid, AuthPacket packet) {
    if (!connection.caller().isUnknownToken(packet.getScheme(), packet.getAuth())) {
      addCredential(xid, packet);
    } else {
      // The token may have just been created on another node, and clients do not retry.
      connection.waitFor(server.znodes().sync(), () -> addCredential(xid, packet));
    }
  }

  private void addCredential(int xid, AuthPacket packet) {
    try {
      connection.caller().authenticate(packet.getScheme(), packet.getAuth());
      responder.respond(xid, KeeperCode.OK, null);
    } catch (ZnodeException invalid) {
      reject(xid, invalid.code(), null);
    }
  }

  void sasl(int xid, GetSASLRequest request) {
    if (sasl == null
        || exchange == null) { // With SASL off, sends an empty challenge, as ZooKeeper does.
      responder.respond(xid, KeeperCode.OK, new SetSASLResponse());
      return;
    }
    byte[] token = Objects.requireNonNullElse(request.getToken(), new byte[0]);
    connection.runBlocking(
        () -> new SetSASLResponse(exchange.evaluate(token)),
        challenge -> {
          if (challenge.failed()) {
            rejectSasl(xid, challenge.cause().toString(), new SetSASLResponse());
            return;
          }
          String id = exchange.id();
          if (id != null && !connection.caller().addSaslId(id, sasl.isSuperUser(id))) {
            rejectSasl(xid, "An ACL cannot contain the id " + id, new SetSASLResponse());
          } else {
            responder.respond(xid, KeeperCode.OK, challenge.result());
          }
        });
  }

  private boolean isSaslRequired() {
    return sasl != null && sasl.isRequired();
  }

  private void rejectSasl(int xid, String reason, @Nullable Record body) {
    // Sanitized, because the reason can quote the client's input.
    LOG.infof(
        "SASL authentication of %s failed: %.500s",
        connection.remote(), reason.replaceAll("\\p{Cntrl}", " "));
    connection.caller().auditSaslFailure();
    reject(xid, isSaslRequired() ? KeeperCode.SASL_REQUIRED : KeeperCode.AUTH_FAILED, body);
  }

  private void reject(int xid, int error, @Nullable Record body) {
    server.stats().authFailures.increment();
    responder.respond(xid, error, body);
    connection.closeAfterResponses();
  }
}
