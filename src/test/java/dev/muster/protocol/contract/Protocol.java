package dev.muster.protocol.contract;

import java.io.IOException;

/** The adapters under contract. To add one, implement {@link ProtocolClient} and list it here. */
enum Protocol {
  REST,
  TREE,
  ZOOKEEPER,
  DNS;

  enum Capability {
    /** Authenticates, and reads and watches configuration items. */
    CONFIG,
    PUBLISH,
    REVEAL,
    /** Identifies its clients, for canaries and delivery tracking. */
    ROLLOUTS,
    RATE_LIMIT,
    /** Tells clients which instances should get traffic. */
    ROUTING
  }

  boolean has(Capability capability) {
    return switch (this) {
      case REST -> true;
      case TREE -> capability == Capability.CONFIG || capability == Capability.RATE_LIMIT;
      case ZOOKEEPER -> capability == Capability.CONFIG || capability == Capability.ROUTING;
      case DNS -> capability == Capability.ROUTING;
    };
  }

  ProtocolClient connect(ProtocolClient.Login login) throws IOException {
    return switch (this) {
      case REST -> new RestClient(login);
      case TREE -> new TreeClient(login);
      case ZOOKEEPER -> new ZooKeeperClient(login);
      case DNS -> new DnsClient(login);
    };
  }
}
