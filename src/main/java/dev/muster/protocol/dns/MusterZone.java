package dev.muster.protocol.dns;

import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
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
import java.util.Objects;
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
final class MusterZone implements AuthoritativeZone {
  private static final Selection SERVING =
      new Selection(
          Health.WARNING, Collections.emptySortedSet(), Selector.all(), null, null, 0, 0, "", null);
  private static final int SRV_PRIORITY = 0;
  private static final int WEIGHT_MAX = 65_535; // SRV weights have 16 bits.
  private static final long REFRESH_SECONDS = 3_600;
  private static final long RETRY_SECONDS = 600;
  private static final long EXPIRE_SECONDS = 86_400;
  private static final long SERIAL_MASK = 0xFFFF_FFFFL;

  private final DnsSettings settings;
  private final DoubleSupplier random;
  private final EndpointCache<DnsEndpoint> endpoints = new EndpointCache<>();
  private final Name nameServer;
  private final Name hostmaster;
  private final AddressNames addressNames;

  /** Creates the zone. {@code random} is thread-safe and uniform in [0, 1). */
  MusterZone(DnsSettings settings, DoubleSupplier random) {
    this.settings = settings;
    this.random = random;
    this.nameServer = subdomain("ns");
    this.hostmaster = subdomain("hostmaster");
    this.addressNames = new AddressNames(subdomain("addr"));
  }

  private Name subdomain(String label) {
    // DnsSettings limits the domain, so a label always fits.
    return Objects.requireNonNull(DnsEndpoint.parseName(label, settings.domain()));
  }

  /**
   * The result of a lookup.
   *
   * @param rcode {@link Rcode#NOERROR} if the name exists, even without records of this type, or
   *     else {@link Rcode#NXDOMAIN}
   * @param answers if empty, the authority section gives the negative-caching TTL
   * @param additional the addresses of the answer records' targets
   */
  record LookupResult(int rcode, List<Record> answers, List<Record> additional) {
    static final LookupResult NO_NAME = new LookupResult(Rcode.NXDOMAIN, List.of(), List.of());
    static final LookupResult NO_DATA = new LookupResult(Rcode.NOERROR, List.of(), List.of());

    static LookupResult of(List<Record> answers) {
      return new LookupResult(Rcode.NOERROR, answers, List.of());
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
  public LookupResult find(Snapshot snapshot, Name name, int type) {
    if (name.equals(settings.domain())) {
      return apex(snapshot, name, type);
    }
    Resolved resolved = resolve(snapshot, name);
    if (name.equals(nameServer)) {
      return addressResult(name, settings.ownAddress(), type);
    }
    if (resolved == null) {
      InetAddress encoded = addressNames.decode(name);
      return encoded != null || name.equals(addressNames.parent())
          ? addressResult(name, encoded, type)
          : LookupResult.NO_NAME;
    }
    ServiceView service = resolved.service;
    if (service == null || resolved.query.emptyNonTerminal()) {
      return type == Type.ANY ? minimalAny(name) : LookupResult.NO_DATA;
    }
    return serviceRecords(resolved, service, name, type);
  }

  private SOARecord soaRecord(Snapshot snapshot, Name name) {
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
  public SOARecord soaRecord(Snapshot snapshot) {
    return soaRecord(snapshot, settings.domain());
  }

  private LookupResult apex(Snapshot snapshot, Name name, int type) {
    return switch (type) {
      case Type.SOA -> LookupResult.of(List.of(soaRecord(snapshot, name)));
      case Type.NS ->
          new LookupResult(
              Rcode.NOERROR,
              List.of(new NSRecord(name, DClass.IN, settings.ttlSeconds(), nameServer)),
              addressRecord(nameServer, settings.ownAddress()));
      case Type.ANY -> minimalAny(name);
      default -> LookupResult.NO_DATA;
    };
  }

  LookupResult cnameResult(Name name, @Nullable Name host) {
    return host == null
        ? LookupResult.NO_DATA
        : LookupResult.of(List.of(new CNAMERecord(name, DClass.IN, settings.ttlSeconds(), host)));
  }

  LookupResult addressResult(Name name, @Nullable InetAddress inet, int type) {
    List<Record> address = addressRecord(name, inet);
    return type == Type.ANY
        ? minimalAny(name)
        : LookupResult.of(address.stream().filter(record -> record.getType() == type).toList());
  }

  /** Returns the minimal response to an ANY query (RFC 8482). */
  private LookupResult minimalAny(Name name) {
    return LookupResult.of(
        List.of(new HINFORecord(name, DClass.IN, settings.ttlSeconds(), "RFC8482", "")));
  }

  /**
   * A name that exists in the catalog.
   *
   * @param service null for an empty non-terminal
   * @param name the service's domain name, in its stored spelling
   */
  private record Resolved(QueryName query, @Nullable ServiceView service, Name name) {}

  /** Returns null if the name does not exist. */
  private @Nullable Resolved resolve(Snapshot snapshot, Name name) {
    QueryName query = QueryName.of(name, settings.domain());
    String namespace = NameMatch.find(snapshot.namespaces(), query.namespace()).name();
    if (namespace == null) {
      return null;
    }
    if (query.service().isEmpty()) {
      return new Resolved(query, null, name);
    }
    NameMatch service =
        NameMatch.find(snapshot.services(namespace), ForeignNames.escape(query.service()));
    if (service.name() == null || service.name().equals(AgentOptions.NODES_SERVICE)) {
      return service.emptyNonTerminal() && query.constraints().isEmpty() && query.port() == null
          ? new Resolved(query, null, name)
          : null;
    }
    Name full =
        DnsEndpoint.parseName(
            service.name() + "." + namespace.replace(".", "\\."), settings.domain());
    return full == null
        ? null
        : new Resolved(query, snapshot.service(namespace, service.name()), full);
  }

  private LookupResult serviceRecords(Resolved resolved, ServiceView service, Name name, int type) {
    List<DnsEndpoint> matching =
        endpoints
            .getOrDecode(
                service,
                () ->
                    service
                        .select(SERVING)
                        .map(instance -> DnsEndpoint.of(instance, resolved.name))
                        .toList())
            .stream()
            .filter(endpoint -> resolved.query.constraints().stream().allMatch(endpoint::matches))
            .filter(endpoint -> endpoint.port(resolved.query.port()) != null)
            .toList();
    if (matching.isEmpty() && !exists(resolved.query, service)) {
      return LookupResult.NO_NAME;
    }
    if (type == Type.ANY) {
      return minimalAny(name);
    }
    DnsEndpoint singleInstance =
        matching.size() == 1 && isSingleInstance(resolved.query) ? matching.get(0) : null;
    if (singleInstance != null
        && singleInstance.address() == null
        && singleInstance.target() != null) {
      return cnameResult(name, singleInstance.target());
    }
    return switch (type) {
      case Type.A, Type.AAAA -> addressRecords(resolved.query, matching, name, type);
      case Type.SRV -> srvRecords(resolved.query, matching, name);
      case Type.TXT -> settings.txtRecords() ? txtRecords(matching, name) : LookupResult.NO_DATA;
      default -> LookupResult.NO_DATA;
    };
  }

  /** Returns false only for an unregistered instance id. Any tag, zone or port name exists. */
  private static boolean exists(QueryName query, ServiceView service) {
    for (QueryName.Constraint constraint : query.constraints()) {
      if (constraint.kind() == QueryName.Keyword.ID) {
        NameMatch found = NameMatch.find(service.ids(), constraint.value());
        return found.name() != null || found.emptyNonTerminal();
      }
    }
    return true;
  }

  /** Returns whether the name identifies a single instance by id alone. */
  private static boolean isSingleInstance(QueryName query) {
    return query.port() == null
        && query.constraints().size() == 1
        && query.constraints().get(0).kind() == QueryName.Keyword.ID;
  }

  /** Returns each address once, weighted by the total weight of its instances. */
  private LookupResult addressRecords(
      QueryName query, List<DnsEndpoint> matching, Name name, int type) {
    Map<InetAddress, Integer> weights = new LinkedHashMap<>();
    for (DnsEndpoint endpoint : matching) {
      InetAddress address = endpoint.address();
      if (address != null && query.port() == null && typeOf(address) == type) {
        weights.merge(address, endpoint.instance().weight(), Integer::sum);
      }
    }
    List<Record> records = new ArrayList<>();
    for (InetAddress address : WeightedSample.of(weights, DnsLimits.ANSWERS_MAX, random)) {
      records.addAll(addressRecord(name, address));
    }
    return LookupResult.of(records);
  }

  private record Target(Name name, int port) {}

  private LookupResult srvRecords(QueryName query, List<DnsEndpoint> matching, Name name) {
    Map<Target, Integer> weights = new LinkedHashMap<>();
    Map<Name, InetAddress> addresses = new LinkedHashMap<>();
    for (DnsEndpoint endpoint : matching) {
      Integer port = endpoint.port(query.port());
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
    for (Target target : WeightedSample.of(weights, DnsLimits.ANSWERS_MAX, random)) {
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
      additional.addAll(addressRecord(target.name, addresses.get(target.name)));
    }
    return new LookupResult(Rcode.NOERROR, records, List.copyOf(additional));
  }

  private LookupResult txtRecords(List<DnsEndpoint> matching, Name name) {
    Map<DnsEndpoint, Integer> weights = new LinkedHashMap<>();
    matching.forEach(endpoint -> weights.put(endpoint, endpoint.instance().weight()));
    List<Record> records = new ArrayList<>();
    for (DnsEndpoint endpoint : WeightedSample.of(weights, DnsLimits.ANSWERS_MAX, random)) {
      records.add(new TXTRecord(name, DClass.IN, settings.ttlSeconds(), TxtStrings.of(endpoint)));
    }
    return LookupResult.of(records);
  }

  List<Record> addressRecord(Name name, @Nullable InetAddress address) {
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
