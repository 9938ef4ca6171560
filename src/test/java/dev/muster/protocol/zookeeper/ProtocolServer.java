package dev.muster.protocol.zookeeper;

import java.net.InetSocketAddress;

/** A server that speaks the ZooKeeper protocol: either Muster or ZooKeeper itself. */
interface ProtocolServer extends AutoCloseable {
  InetSocketAddress address();

  @Override
  void close();

  /** Refers to a server that is already running. Closing the result does not stop it. */
  static ProtocolServer external(String hostAndPort) {
    int colon = hostAndPort.lastIndexOf(':');
    InetSocketAddress address =
        new InetSocketAddress(
            hostAndPort.substring(0, colon), Integer.parseInt(hostAndPort.substring(colon + 1)));
    return new ProtocolServer() {
      @Override
      public InetSocketAddress address() {
        return address;
      }

      @Override
      public void close() {}
    };
  }
}
