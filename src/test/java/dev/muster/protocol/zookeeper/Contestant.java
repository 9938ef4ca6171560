package dev.muster.protocol.zookeeper;

import java.net.InetSocketAddress;

/** A server that speaks ZooKeeper's protocol and takes part in a comparison. */
interface Contestant extends AutoCloseable {
  InetSocketAddress address();

  @Override
  void close();

  /** One that runs already and is somebody else's to stop. */
  static Contestant at(String hostAndPort) {
    int colon = hostAndPort.lastIndexOf(':');
    InetSocketAddress address =
        new InetSocketAddress(
            hostAndPort.substring(0, colon), Integer.parseInt(hostAndPort.substring(colon + 1)));
    return new Contestant() {
      @Override
      public InetSocketAddress address() {
        return address;
      }

      @Override
      public void close() {}
    };
  }
}
