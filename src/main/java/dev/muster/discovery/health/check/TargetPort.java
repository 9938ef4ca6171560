package dev.muster.discovery.health.check;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.Port;
import java.util.Map;
import java.util.regex.Pattern;

/** The port that a check probes. */
public sealed interface TargetPort {
  record Main() implements TargetPort {}

  /** Any port at the instance's address, such as a management port that it did not register. */
  record Numbered(int port) implements TargetPort {
    public Numbered {
      CheckFields.checkRange("port", port, 1, 65_535, "");
    }
  }

  /** A port at another address than the instance's, such as a management interface. */
  record Remote(String host, int port) implements TargetPort {
    public Remote {
      CheckFields.checkRange("port", port, 1, 65_535, "");
      Instance.of(host, port); // Validates the address.
    }
  }

  default String hostOr(String instanceAddress) {
    return this instanceof Remote remote ? remote.host() : instanceAddress;
  }

  /** One of the instance's named ports. */
  record Named(String name) implements TargetPort {
    private static final Pattern NAME = Pattern.compile(Port.NAME_PATTERN);

    public Named {
      if (!NAME.matcher(name).matches()) {
        throw new InvalidInstanceException("port", "must be a port number or a port name");
      }
    }
  }

  /**
   * Returns the port number, given the instance's ports.
   *
   * @throws InvalidInstanceException if the instance has no port of this name
   */
  default int resolve(int mainPort, Map<String, Integer> named) {
    if (this instanceof Numbered number) {
      return number.port();
    }
    if (this instanceof Remote remote) {
      return remote.port();
    }
    if (this instanceof Named target) {
      Integer port = named.get(target.name());
      if (port == null) {
        throw new InvalidInstanceException(
            "port", "the instance has no port named '" + target.name() + "'");
      }
      return port;
    }
    return mainPort;
  }
}
