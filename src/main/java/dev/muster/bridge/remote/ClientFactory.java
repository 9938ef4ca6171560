package dev.muster.bridge.remote;

import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.bridge.follow.RemoteKeys;
import java.util.List;

/**
 * Creates the clients for one type of server. Creating a client does not connect.
 *
 * <p>Each {@link BridgeSettings.Type} has one implementation, which is a bean in the type's own
 * package. A credential is empty if the bridge has none.
 */
public interface ClientFactory {
  BridgeSettings.Type type();

  /** Returns the client that reads and writes the server's instances. */
  RemoteRegistry registry(BridgeSettings settings, String credential);

  /**
   * Returns the client that reads the server's keys. It is called only if the type accepts the
   * setting {@code config}.
   *
   * @param prefixes the prefixes of the keys to read, or an empty list for all keys
   */
  default RemoteKeys keys(BridgeSettings settings, List<String> prefixes, String credential) {
    throw new UnsupportedOperationException(type().text() + " stores no configuration");
  }
}
