package dev.muster.protocol.contract;

import dev.muster.protocol.nacos.NacosServer;
import io.quarkus.arc.Arc;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jspecify.annotations.Nullable;

/** A client of one protocol. It implements the methods that its capabilities cover. */
interface ProtocolClient extends AutoCloseable {
  /** The ports of a server beside its HTTP port, which is that of REST Assured. */
  record OtherPorts(int zooKeeper, int nacos, int dns) {
    static OtherPorts ofQuarkusTest() {
      Config config = ConfigProvider.getConfig();
      return new OtherPorts(
          config.getValue("muster.zookeeper.port", int.class),
          Arc.container().instance(NacosServer.class).get().port(),
          config.getValue("muster.dns.port", int.class));
    }
  }

  record Login(String namespace, @Nullable String token, String clientId, OtherPorts ports) {
    Login(String namespace, @Nullable String token, String clientId) {
      this(namespace, token, clientId, OtherPorts.ofQuarkusTest());
    }
  }

  enum Reason {
    DENIED,
    THROTTLED,
    CONFLICT
  }

  /** The server rejected a request. Any other failure must be a different exception. */
  final class RejectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    final Reason reason;

    RejectedException(Reason reason, String detail) {
      super(detail);
      this.reason = reason;
    }
  }

  default String read(String item) throws Exception {
    throw new UnsupportedOperationException();
  }

  default void write(String item, String content) throws Exception {
    throw new UnsupportedOperationException();
  }

  /**
   * Returns once the server is watching. The future is true on a change, false if the server ends
   * the watch.
   */
  default CompletableFuture<Boolean> watch(String item) throws Exception {
    throw new UnsupportedOperationException();
  }

  /** Returns the addresses that the client would send traffic to. */
  default Set<String> routableAddresses(String service) throws Exception {
    throw new UnsupportedOperationException();
  }

  /** Returns everything that the protocol discloses about an instance. */
  default String describe(String service, String id) throws Exception {
    throw new UnsupportedOperationException();
  }

  @Override
  default void close() {}
}
