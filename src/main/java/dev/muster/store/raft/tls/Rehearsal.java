package dev.muster.store.raft.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * Runs a TLS handshake in memory, to detect a mismatched key, an untrusted CA, a missing name, a
 * server-only certificate or an expired one before other members reject it.
 */
final class Rehearsal {
  private static final int ROUNDS_MAX = 10;

  /** With a long certificate chain, a flight has several records. */
  private static final int FLIGHT_BYTES_MAX = 1 << 18;

  private final ByteBuffer read = ByteBuffer.allocate(1 << 15);

  private Rehearsal() {}

  /** Completes the handshake, or throws the reason why one side rejects the other. */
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
