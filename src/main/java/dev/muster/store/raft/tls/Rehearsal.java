package dev.muster.store.raft.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * A handshake in memory. A key of another certificate, a certificate of another CA, without the
 * right name, for servers only or past its end: all of it shows here before it shows between
 * members.
 */
final class Rehearsal {
  private static final int ROUNDS_MAX = 10;

  /** A flight may be several records, with long chains of certificates. */
  private static final int FLIGHT_BYTES_MAX = 1 << 18;

  private final ByteBuffer read = ByteBuffer.allocate(1 << 15);

  private Rehearsal() {}

  /**
   * Lets the two talk until both are content.
   *
   * @throws SSLException if one refuses the other, saying why
   */
  static void of(SSLEngine client, SSLEngine server) throws SSLException {
    Rehearsal rehearsal = new Rehearsal();
    ByteBuffer up = ByteBuffer.allocate(FLIGHT_BYTES_MAX);
    ByteBuffer down = ByteBuffer.allocate(FLIGHT_BYTES_MAX);
    client.beginHandshake();
    server.beginHandshake();
    for (int i = 0; isBusy(client) || isBusy(server); i++) {
      if (i == ROUNDS_MAX) {
        throw new SSLException("The TLS handshake did not complete");
      }
      rehearsal.pass(client, up, server);
      rehearsal.pass(server, down, client);
    }
  }

  private static boolean isBusy(SSLEngine engine) {
    return engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
  }

  private void pass(SSLEngine from, ByteBuffer wire, SSLEngine to) throws SSLException {
    while (from.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
      from.wrap(ByteBuffer.allocate(0), wire);
      think(from);
    }
    wire.flip();
    while (wire.hasRemaining() && to.unwrap(wire, read).bytesConsumed() > 0) {
      think(to);
    }
    wire.compact();
  }

  private static void think(SSLEngine engine) {
    for (Runnable task = engine.getDelegatedTask();
        task != null;
        task = engine.getDelegatedTask()) {
      task.run();
    }
  }
}
