package dev.muster.client.internal.transport;

import java.net.URI;

/** The state of the client's connections to one server. Not thread-safe. */
final class Server {
  final URI uri;
  final Pool requests = new Pool();
  final Pool polls = new Pool();

  /** Whether the server was unreachable or silent when the client last tried it. */
  boolean isDown;

  /** Whether its last response closed the connection, as those of a stopping node do. */
  boolean isClosing;

  private URI address;

  Server(URI uri) {
    this.uri = uri;
    this.address = uri;
  }

  Pool poolFor(Call call) {
    return call.waitSeconds() > 0 ? polls : requests;
  }

  boolean isConnected(long nowMillis) {
    return !isDown && (requests.isInUse() || requests.hasIdle(nowMillis));
  }

  /** Sets the address that requests go to, and forgets the connections to a previous one. */
  void useAddress(URI current) {
    if (!current.equals(address)) {
      address = current;
      forgetIdle();
    }
  }

  void forgetIdle() {
    requests.forgetIdle();
    polls.forgetIdle();
  }
}
