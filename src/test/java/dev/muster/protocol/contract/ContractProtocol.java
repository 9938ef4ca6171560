package dev.muster.protocol.contract;

import java.io.IOException;
import java.util.EnumSet;

/**
 * The adapters that the contract tests cover. To add one, implement {@link ProtocolClient} and list
 * it here.
 */
enum ContractProtocol {
  SPRING,
  APOLLO,
  REST,
  TREE,
  CONSUL,
  EUREKA,
  NACOS,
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
    /** Reports which instances should get traffic. */
    ROUTING
  }

  boolean has(Capability capability) {
    return switch (this) {
      case SPRING, APOLLO ->
          EnumSet.of(
                  Capability.CONFIG, Capability.REVEAL, Capability.ROLLOUTS, Capability.RATE_LIMIT)
              .contains(capability);
      case REST, CONSUL, NACOS -> true;
      case TREE -> capability == Capability.CONFIG || capability == Capability.RATE_LIMIT;
      case ZOOKEEPER -> capability == Capability.CONFIG || capability == Capability.ROUTING;
      case DNS, EUREKA -> capability == Capability.ROUTING;
    };
  }

  ProtocolClient connect(ProtocolClient.Login login) throws IOException {
    return switch (this) {
      case SPRING -> new SpringClient(login);
      case APOLLO -> new ApolloClient(login);
      case REST -> new RestClient(login);
      case NACOS -> new NacosClient(login);
      case CONSUL -> new ConsulClient(login);
      case TREE -> new TreeClient(login);
      case EUREKA -> new EurekaClient(login);
      case ZOOKEEPER -> new ZooKeeperClient(login);
      case DNS -> new DnsClient(login);
    };
  }

  /** Returns whether the protocol has no requests for writes or for services. */
  boolean onlyReadsConfig() {
    return this == SPRING || this == APOLLO;
  }

  /** Returns the item for a file. Apollo can address only those in an application's folder. */
  String item(String file) {
    return this == APOLLO ? "cart/" + file : file;
  }
}
