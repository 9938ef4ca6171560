package dev.muster.store.raft.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * Runs a TLS handshake in memory, to detect a mismatched key, an untrusted CA, a missing name, a
 * server-only certificate or an expired one before other members reject it.
 */
final class InMemoryHandshake {
  private static final int ROUNDS_MAX = 10;

  /** With a long certificate chain, a flight has several records. */
  private static final int FLIGHT_BYTES_MAX = 1 << 18;

  private final ByteBuffer plaintext = ByteBuffer.allocate(1 << 15);

  private InMemoryHandshake() {}

  /** Completes the handshake, or throws the reason why one side rejects the other. */
  static void run(SSLEngine client, SSLEngine server) throws SSLException {
    InMemoryHandshake handshake = new InMemoryHandshake();
    ByteBuffer toServer = ByteBuffer.allocate(FLIGHT_BYTES_MAX);
    ByteBuffer toClient = ByteBuffer.allocate(FLIGHT_BYTES_MAX);
    client.beginHandshake();
    server.beginHandshake();
    for (int i = 0; isHandshaking(client) || isHandshaking(server); i++) {
      if (i == ROUNDS_MAX) {
        throw new SSLException("The TLS handshake did not complete");
      }
      handshake.transfer(client, toServer, server);
      handshake.transfer(server, toClient, client);
    }
  }

  private static boolean isHandshaking(SSLEngine engine) {
    return engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
  }

  private void transfer(SSLEngine from, ByteBuffer wire, SSLEngine to) throws SSLException {
    while (from.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
      from.wrap(ByteBuffer.allocate(0), wire);
      runDelegatedTasks(from);
    }
    wire.flip();
    while (wire.hasRemaining() && to.unwrap(wire, plaintext).bytesConsumed() > 0) {
      runDelegatedTasks(to);
    }
    wire.compact();
  }

  private static void runDelegatedTasks(SSLEngine engine) {
    for (Runnable task = engine.getDelegatedTask();
        task != null;
        task = engine.getDelegatedTask()) {
      task.run();
    }
  }
}
