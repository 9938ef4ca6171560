package dev.muster.protocol.dns;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.parsetools.RecordParser;

/**
 * Serves the length-prefixed queries of one TCP connection (RFC 7766), one at a time. Reading
 * pauses until the previous response is written. Confined to its event loop.
 */
final class TcpQueries {
  private static final int LENGTH_BYTES = 2;

  private final NetSocket socket;
  private final QueryHandler handler;
  private final RecordParser parser;
  private boolean expectsLength = true;

  private TcpQueries(NetSocket socket, QueryHandler handler) {
    this.socket = socket;
    this.handler = handler;
    this.parser = RecordParser.newFixed(LENGTH_BYTES, socket);
  }

  static void read(NetSocket socket, QueryHandler handler) {
    TcpQueries queries = new TcpQueries(socket, handler);
    socket.exceptionHandler(failure -> socket.close());
    queries.parser.exceptionHandler(failure -> socket.close());
    queries.parser.handler(queries::onRecord);
  }

  private void onRecord(Buffer part) {
    if (!expectsLength) {
      expectsLength = true;
      parser.fixedSizeMode(LENGTH_BYTES);
      parser.pause();
      if (!handler.respond(part.getBytes(), false, this::send)) {
        socket.close(); // Not a query.
      }
      return;
    }
    int length = part.getUnsignedShort(0);
    if (length == 0 || length > DnsLimits.QUERY_BYTES_MAX) {
      socket.close();
      return;
    }
    expectsLength = false;
    parser.fixedSizeMode(length);
  }

  private void send(byte[] response) {
    socket.write(
        Buffer.buffer(LENGTH_BYTES + response.length)
            .appendUnsignedShort(response.length)
            .appendBytes(response),
        written -> {
          if (written.succeeded()) {
            parser.resume();
          }
        });
  }
}
