package dev.muster.protocol.dns;

import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.Port;
import dev.muster.service.discovery.InstanceView;
import java.net.InetAddress;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.TextParseException;

/**
 * The DNS view of an instance that accepts traffic.
 *
 * @param address null if the instance is registered with a host name
 * @param target the SRV target: a name in this zone, or the instance's host name; null if that
 *     would not be a valid host name
 */
record DnsEndpoint(
    String id, Instance instance, @Nullable InetAddress address, @Nullable Name target) {
  private static final Pattern NOT_IN_HOST_NAMES = Pattern.compile("[^A-Za-z0-9._-]");

  /** Converts an instance, given the domain name of its service. */
  static DnsEndpoint of(InstanceView view, Name service) {
    Instance instance = view.instance();
    String address = instance.address();
    InetAddress inet = DnsSettings.parseAddress(address);
    return new DnsEndpoint(
        view.id(),
        instance,
        inet,
        inet == null ? parseName(address, Name.root) : hostName(view.id(), service));
  }

  /** Returns null for ids like {@code host:app:8080}: resolvers discard such SRV targets. */
  private static @Nullable Name hostName(String id, Name service) {
    Name name = parseName(id + "." + QueryName.Keyword.ID.label, service);
    return name == null || NOT_IN_HOST_NAMES.matcher(name.toString().replace("\\.", "")).find()
        ? null
        : name;
  }

  /** Returns the port number, or null if no port has that name and protocol. */
  @Nullable Integer port(QueryName.@Nullable Port requested) {
    if (requested == null) {
      return instance.port();
    }
    for (Port port : instance.ports()) {
      if (port.name().equals(requested.name())
          && "udp".equals(port.protocol()) == requested.udp()) {
        return port.number();
      }
    }
    return null;
  }

  boolean matches(QueryName.Constraint constraint) {
    return switch (constraint.kind()) {
      case ID -> id.equalsIgnoreCase(constraint.value());
      case ZONE -> instance.zone() != null && constraint.value().equalsIgnoreCase(instance.zone());
      case TAG -> instance.tags().stream().anyMatch(constraint.value()::equalsIgnoreCase);
    };
  }

  /** Parses a name; returns null if it is too long for DNS. */
  static @Nullable Name parseName(String text, Name origin) {
    try {
      return Name.fromString(text, origin);
    } catch (TextParseException tooLong) {
      return null;
    }
  }
}
