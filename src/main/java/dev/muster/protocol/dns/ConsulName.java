package dev.muster.protocol.dns;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A query name in Consul's syntax. The datacenter is optional, and all names are lowercase.
 *
 * <pre>
 * web.service.dc1.consul.           service web
 * primary.web.service.dc1.consul.   its instances with tag primary
 * _web._primary.service.dc1.consul. the same in RFC 2782 form, where _tcp means any tag
 * db1.node.dc1.consul.              node db1
 * 0a000007.addr.dc1.consul.         10.0.0.7
 * </pre>
 *
 * @param subject the service, node or address; empty for an empty non-terminal
 * @param tag empty for any tag
 */
record ConsulName(Kind kind, String subject, String tag) {
  enum Kind {
    SERVICE,
    NODE,
    ADDRESS,
    /** Prepared queries, the service mesh and peers. */
    UNSUPPORTED
  }

  /** Parses the labels before the domain. Returns null if they name nothing in this datacenter. */
  static @Nullable ConsulName parse(List<String> labels, String datacenter) {
    int size = labels.size();
    boolean qualified = labels.get(size - 1).equalsIgnoreCase(datacenter);
    ConsulName parsed = qualified ? parse(labels.subList(0, size - 1)) : null;
    return parsed != null ? parsed : parse(labels);
  }

  private static @Nullable ConsulName parse(List<String> labels) {
    if (labels.isEmpty()) {
      return new ConsulName(Kind.SERVICE, "", "");
    }
    List<String> rest = labels.subList(0, labels.size() - 1);
    return switch (labels.get(rest.size())) {
      case "service" -> service(rest);
      case "node" -> new ConsulName(Kind.NODE, String.join(".", rest), "");
      case "addr" -> new ConsulName(Kind.ADDRESS, String.join(".", rest), "");
      case "query", "connect", "ingress", "virtual", "peer" ->
          new ConsulName(Kind.UNSUPPORTED, "", "");
      default -> isRfc2782(labels) ? service(labels) : null;
    };
  }

  private static ConsulName service(List<String> labels) {
    if (isRfc2782(labels)) {
      String tag = labels.get(1).substring(1);
      return new ConsulName(Kind.SERVICE, labels.get(0).substring(1), tag.equals("tcp") ? "" : tag);
    }
    int last = labels.size() - 1;
    return last < 0
        ? new ConsulName(Kind.SERVICE, "", "")
        : new ConsulName(Kind.SERVICE, labels.get(last), String.join(".", labels.subList(0, last)));
  }

  private static boolean isRfc2782(List<String> labels) {
    return labels.size() == 2 && labels.stream().allMatch(label -> label.startsWith("_"));
  }
}
