package dev.muster.protocol.dns;

import dev.muster.discovery.AgentOptions;
import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.Health;
import dev.muster.discovery.Selection;
import dev.muster.format.selector.Selector;
import dev.muster.service.discovery.PublicCatalog.Snapshot;
import dev.muster.service.discovery.ServiceView;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.HINFORecord;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/**
 * Builds the records of the domain from a catalog snapshot, in weighted random order. Thread-safe.
 */
final class Zone implements Authority {
  private static final Selection SERVING =
      new Selection(
          Health.WARNING, Collections.emptySortedSet(), Selector.all(), null, null, 0, 0, "");
  private static final int SRV_PRIORITY = 0;
  private static final int WEIGHT_MAX = 65_535; // SRV weights have 16 bits.
  private static final long REFRESH_SECONDS = 3_600;
  private static final long RETRY_SECONDS = 600;
  private static final long EXPIRE_SECONDS = 86_400;
  private static final long SERIAL_MASK = 0xFFFF_FFFFL;

  private final DnsSettings settings;
  private final DoubleSupplier chance;
  private final EndpointCache<Endpoint> endpoints = new EndpointCache<>();
  private final Name nameServer;
  private final Name hostmaster;
  private final AddressNames addressNames;

  /**
   * Creates the zone.
   *
   * @param chance a thread-safe source of uniform random numbers in [0, 1)
   */
  Zone(DnsSettings settings, DoubleSupplier chance) {
    this.settings = settings;
    this.chance = chance;
    this.nameServer = below("ns");
    this.hostmaster = below("hostmaster");
    this.addressNames = new AddressNames(below("addr"));
  }

  private Name below(String label) {
    Name name = Endpoint.name(label, settings.domain());
    if (name == null) {
      throw new IllegalArgumentException("muster.dns.domain is too long");
    }
    return name;
  }

  /**
   * The result of a lookup.
   *
   * @param rcode {@link Rcode#NOERROR} if the name exists, even without records of this type, or
   *     else {@link Rcode#NXDOMAIN}
   * @param answers if empty, the authority section gives the negative-caching TTL
   * @param additional the addresses of the answer records' targets
   */
  record Found(int rcode, List<Record> answers, List<Record> additional) {
    static final Found NO_NAME = new Found(Rcode.NXDOMAIN, List.of(), List.of());
    static final Found NOTHING = new Found(Rcode.NOERROR, List.of(), List.of());

    static Found of(List<Record> answers) {
      return new Found(Rcode.NOERROR, answers, List.of());
    }
  }

  @Override
  public Name domain() {
    return settings.domain();
  }

  @Override
  public boolean isSlow(Snapshot snapshot, Name name) {
    Resolved resolved = name.equals(settings.domain()) ? null : resolve(snapshot, name);
    ServiceView service = resolved == null ? null : resolved.service;
    return service != null && endpoints.isSlow(service);
  }

  @Override
  public Found find(Snapshot snapshot, Name name, int type) {
    if (name.equals(settings.domain())) {
      return apex(snapshot, name, type);
    }
    Resolved resolved = resolve(snapshot, name);
    if (name.equals(nameServer)) {
      return host(name, settings.ownAddress(), type);
    }
    if (resolved == null) {
      InetAddress encoded = addressNames.decode(name);
      return encoded != null || name.equals(addressNames.parent())
          ? host(name, encoded, type)
          : Found.NO_NAME;
    }
    ServiceView service = resolved.service;
    if (service == null || resolved.asked.bare()) {
      return type == Type.ANY ? minimalAny(name) : Found.NOTHING;
    }
    return ofService(resolved, service, name, type);
  }

  private SOARecord authority(Snapshot snapshot, Name name) {
    return new SOARecord(
        name,
        DClass.IN,
        settings.ttlSeconds(),
        nameServer,
        hostmaster,
        snapshot.revision() & SERIAL_MASK,
        REFRESH_SECONDS,
        RETRY_SECONDS,
        EXPIRE_SECONDS,
        settings.ttlSeconds());
  }

  @Override
  public SOARecord authority(Snapshot snapshot) {
    return authority(snapshot, settings.domain());
  }

  private Found apex(Snapshot snapshot, Name name, int type) {
    return switch (type) {
      case Type.SOA -> Found.of(List.of(authority(snapshot, name)));
      case Type.NS ->
          new Found(
              Rcode.NOERROR,
              List.of(new NSRecord(name, DClass.IN, settings.ttlSeconds(), nameServer)),
              addressOf(nameServer, settings.ownAddress()));
      case Type.ANY -> minimalAny(name);
      default -> Found.NOTHING;
    };
  }

  Found host(Name name, @Nullable InetAddress inet, int type) {
    List<Record> address = addressOf(name, inet);
    return type == Type.ANY
        ? minimalAny(name)
        : Found.of(address.stream().filter(record -> record.getType() == type).toList());
  }

  /** Returns the minimal response to an ANY query (RFC 8482). */
  private Found minimalAny(Name name) {
    return Found.of(
        List.of(new HINFORecord(name, DClass.IN, settings.ttlSeconds(), "RFC8482", "")));
  }

  /**
   * A name that exists in the catalog.
   *
   * @param service null for an empty non-terminal
   * @param name the service's domain name, in its stored spelling
   */
  private record Resolved(QueryName asked, @Nullable ServiceView service, Name name) {}

  /** Returns null if the name does not exist. */
  private @Nullable Resolved resolve(Snapshot snapshot, Name name) {
    QueryName asked = QueryName.of(name, settings.domain());
    String namespace = NameMatch.find(snapshot.namespaces(), asked.namespace()).name();
    if (namespace == null) {
      return null;
    }
    if (asked.service().isEmpty()) {
      return new Resolved(asked, null, name);
    }
    NameMatch service =
        NameMatch.find(snapshot.services(namespace), ForeignNames.escape(asked.service()));
    if (service.name() == null || service.name().equals(AgentOptions.NODES_SERVICE)) {
      return service.emptyNonTerminal() && asked.demands().isEmpty() && asked.port() == null
          ? new Resolved(asked, null, name)
          : null;
    }
    Name full =
        Endpoint.name(service.name() + "." + namespace.replace(".", "\\."), settings.domain());
    return full == null
        ? null
        : new Resolved(asked, snapshot.service(namespace, service.name()), full);
  }

  private Found ofService(Resolved resolved, ServiceView service, Name name, int type) {
    List<Endpoint> matching =
        endpoints
            .of(
                service,
                () ->
                    service
                        .select(SERVING)
                        .map(instance -> Endpoint.of(instance, resolved.name))
                        .toList())
            .stream()
            .filter(endpoint -> resolved.asked.demands().stream().allMatch(endpoint::fits))
            .filter(endpoint -> endpoint.port(resolved.asked.port()) != null)
            .toList();
    if (matching.isEmpty() && !exists(resolved.asked, service)) {
      return Found.NO_NAME;
    }
    if (type == Type.ANY) {
      return minimalAny(name);
    }
    if (matching.size() == 1 && isOne(resolved.asked)) {
      Name host = matching.get(0).address() == null ? matching.get(0).target() : null;
      if (host != null) {
        return Found.of(List.of(new CNAMERecord(name, DClass.IN, settings.ttlSeconds(), host)));
      }
    }
    return switch (type) {
      case Type.A, Type.AAAA -> addresses(resolved.asked, matching, name, type);
      case Type.SRV -> targets(resolved.asked, matching, name);
      case Type.TXT -> settings.txtRecords() ? texts(matching, name) : Found.NOTHING;
      default -> Found.NOTHING;
    };
  }

  /** Every tag, zone and port exists in DNS, but an instance id must be registered. */
  private static boolean exists(QueryName asked, ServiceView service) {
    for (QueryName.Constraint constraint : asked.demands()) {
      if (constraint.kind() == QueryName.Kind.ID) {
        NameMatch found = NameMatch.find(service.ids(), constraint.value());
        return found.name() != null || found.emptyNonTerminal();
      }
    }
    return true;
  }

  /** Returns whether the name identifies a single instance by id alone. */
  private static boolean isOne(QueryName asked) {
    return asked.port() == null
        && asked.demands().size() == 1
        && asked.demands().get(0).kind() == QueryName.Kind.ID;
  }

  /** Returns each address once, weighted by the total weight of its instances. */
  private Found addresses(QueryName asked, List<Endpoint> matching, Name name, int type) {
    Map<InetAddress, Integer> weights = new LinkedHashMap<>();
    for (Endpoint endpoint : matching) {
      InetAddress address = endpoint.address();
      if (address != null && asked.port() == null && typeOf(address) == type) {
        weights.merge(address, endpoint.instance().weight(), Integer::sum);
      }
    }
    List<Record> records = new ArrayList<>();
    for (InetAddress address : Draw.of(weights, DnsLimits.ANSWERS_MAX, chance)) {
      records.addAll(addressOf(name, address));
    }
    return Found.of(records);
  }

  private record Target(Name name, int port) {}

  private Found targets(QueryName asked, List<Endpoint> matching, Name name) {
    Map<Target, Integer> weights = new LinkedHashMap<>();
    Map<Name, InetAddress> addresses = new LinkedHashMap<>();
    for (Endpoint endpoint : matching) {
      Integer port = endpoint.port(asked.port());
      InetAddress address = endpoint.address();
      Name target = endpoint.target();
      if (target == null && address != null) {
        target = addressNames.encode(address);
      }
      // Nothing listens on port 0, which marks a consumer or a worker.
      if (port != null && port != 0 && target != null) {
        weights.merge(new Target(target, port), endpoint.instance().weight(), Integer::sum);
        if (address != null) {
          addresses.put(target, address);
        }
      }
    }
    List<Record> records = new ArrayList<>();
    Set<Record> additional = new LinkedHashSet<>();
    for (Target target : Draw.of(weights, DnsLimits.ANSWERS_MAX, chance)) {
      int weight = Math.min(weights.getOrDefault(target, 0), WEIGHT_MAX);
      records.add(
          new SRVRecord(
              name,
              DClass.IN,
              settings.ttlSeconds(),
              SRV_PRIORITY,
              weight,
              target.port,
              target.name));
      additional.addAll(addressOf(target.name, addresses.get(target.name)));
    }
    return new Found(Rcode.NOERROR, records, List.copyOf(additional));
  }

  private Found texts(List<Endpoint> matching, Name name) {
    Map<Endpoint, Integer> weights = new LinkedHashMap<>();
    matching.forEach(endpoint -> weights.put(endpoint, endpoint.instance().weight()));
    List<Record> records = new ArrayList<>();
    for (Endpoint endpoint : Draw.of(weights, DnsLimits.ANSWERS_MAX, chance)) {
      records.add(new TXTRecord(name, DClass.IN, settings.ttlSeconds(), TxtStrings.of(endpoint)));
    }
    return Found.of(records);
  }

  List<Record> addressOf(Name name, @Nullable InetAddress address) {
    if (address == null) {
      return List.of();
    }
    return List.of(
        typeOf(address) == Type.A
            ? new ARecord(name, DClass.IN, settings.ttlSeconds(), address)
            : new AAAARecord(name, DClass.IN, settings.ttlSeconds(), address));
  }

  private static int typeOf(InetAddress address) {
    return address instanceof Inet4Address ? Type.A : Type.AAAA;
  }
}
