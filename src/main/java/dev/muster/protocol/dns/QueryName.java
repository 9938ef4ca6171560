package dev.muster.protocol.dns;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/**
 * A query name below the domain, parsed from right to left:
 *
 * <pre>
 * cart.shop.muster.                service cart in namespace shop
 * v2.tag.cart.shop.muster.         its instances with tag v2
 * eu-1a.zone.cart.shop.muster.     its instances in zone eu-1a
 * cart-1.id.cart.shop.muster.      its instance cart-1
 * _grpc._tcp.cart.shop.muster.     its ports named grpc
 * </pre>
 *
 * <p>Constraints can be combined: {@code v2.tag.eu-1a.zone.cart.shop}. The namespace is one label.
 * The service extends from there to the nearest constraint, so it may contain dots. All names are
 * lowercase.
 *
 * @param service empty for the name of a namespace
 * @param port the requested named port, if any
 * @param emptyNonTerminal whether a keyword has no value, which makes the name an empty
 *     non-terminal
 */
record QueryName(
    String namespace,
    String service,
    List<Constraint> constraints,
    @Nullable Port port,
    boolean emptyNonTerminal) {
  private static final String TCP = "_tcp";
  private static final String UDP = "_udp";

  /** A filter on instances. */
  record Constraint(Keyword kind, String value) {}

  /** A named port. If {@code udp} is false, it matches every other protocol. */
  record Port(String name, boolean udp) {}

  /** The keyword label that follows a constraint's value. */
  enum Keyword {
    TAG,
    ZONE,
    ID;

    final String label = name().toLowerCase(Locale.ROOT);

    static @Nullable Keyword of(String label) {
      for (Keyword kind : values()) {
        if (kind.label.equals(label)) {
          return kind;
        }
      }
      return null;
    }
  }

  /** Parses a name, which must be strictly below the domain. */
  static QueryName of(Name name, Name domain) {
    List<String> labels = labels(name, domain);
    int last = labels.size() - 1;
    return ofService(labels.get(last), labels.subList(0, last));
  }

  /** Returns the labels before the domain, in lowercase. */
  static List<String> labels(Name name, Name domain) {
    List<String> labels = new ArrayList<>();
    for (int i = 0; i < name.labels() - domain.labels(); i++) {
      byte[] label = name.getLabel(i); // The first byte is the length.
      String text = new String(label, 1, label.length - 1, StandardCharsets.UTF_8);
      labels.add(text.toLowerCase(Locale.ROOT));
    }
    return labels;
  }

  private static QueryName ofService(String namespace, List<String> labels) {
    List<String> remaining = labels;
    Port port = null;
    boolean emptyNonTerminal = false;
    if (remaining.size() > 1 && isProtocol(remaining.get(0))) {
      emptyNonTerminal = true;
      remaining = remaining.subList(1, remaining.size());
    } else if (remaining.size() > 2
        && isProtocol(remaining.get(1))
        && remaining.get(0).startsWith("_")) {
      port = new Port(remaining.get(0).substring(1), remaining.get(1).equals(UDP));
      remaining = remaining.subList(2, remaining.size());
    }
    List<Constraint> constraints = new ArrayList<>();
    String service = "";
    Keyword kind = null;
    while (true) {
      int keyword = lastKeyword(remaining);
      String value = String.join(".", remaining.subList(keyword + 1, remaining.size()));
      if (kind == null) {
        service = value;
      } else {
        constraints.add(new Constraint(kind, value));
      }
      if (keyword < 0) {
        return new QueryName(namespace, service, List.copyOf(constraints), port, emptyNonTerminal);
      }
      kind = Keyword.of(remaining.get(keyword));
      remaining = remaining.subList(0, keyword);
      if (remaining.isEmpty()) {
        return new QueryName(namespace, service, List.copyOf(constraints), port, true);
      }
    }
  }

  /** Returns the index of the rightmost keyword before the last label, or -1. */
  private static int lastKeyword(List<String> labels) {
    for (int i = labels.size() - 2; i >= 0; i--) {
      if (Keyword.of(labels.get(i)) != null) {
        return i;
      }
    }
    return -1;
  }

  private static boolean isProtocol(String label) {
    return label.equals(TCP) || label.equals(UDP);
  }
}
