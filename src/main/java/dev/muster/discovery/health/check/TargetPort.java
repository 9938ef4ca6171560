package dev.muster.discovery.health.check;

import dev.muster.discovery.Instance;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.Port;
import java.util.Map;
import java.util.regex.Pattern;

/** Which port of an instance a check goes to. */
public sealed interface TargetPort {
  /** The one where the instance takes traffic. */
  record First() implements TargetPort {}

  /** A port that need not be one of those that the instance tells, such as that of its manager. */
  record Numbered(int port) implements TargetPort {
    public Numbered {
      Fields.between("port", port, 1, 65_535, "");
    }
  }

  /** A port at another address than the instance's, such as a management interface. */
  record Remote(String host, int port) implements TargetPort {
    public Remote {
      Fields.between("port", port, 1, 65_535, "");
      Instance.of(host, port); // Validates the address.
    }
  }

  /** Returns the address to probe. */
  default String hostOr(String instanceAddress) {
    return this instanceof Remote remote ? remote.host() : instanceAddress;
  }

  /** One of the instance's ports, by its name. */
  record Named(String name) implements TargetPort {
    private static final Pattern NAME = Pattern.compile(Port.NAME_PATTERN);

    public Named {
      if (!NAME.matcher(name).matches()) {
        throw new InvalidInstanceException("port", "must be a port number or a port name");
      }
    }
  }

  /**
   * The number of the port.
   *
   * @param first where the instance takes traffic
   * @param named its ports that have names
   * @throws InvalidInstanceException if it has none of this name
   */
  default int of(int first, Map<String, Integer> named) {
    if (this instanceof Numbered number) {
      return number.port();
    }
    if (this instanceof Remote remote) {
      return remote.port();
    }
    if (this instanceof Named wanted) {
      Integer port = named.get(wanted.name());
      if (port == null) {
        throw new InvalidInstanceException(
            "port", "the instance has no port named '" + wanted.name() + "'");
      }
      return port;
    }
    return first;
  }
}
