package dev.muster.protocol.dns;

import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.format.selector.Selector;
import dev.muster.protocol.dns.EndpointCache.Answer;
import dev.muster.service.discovery.InstanceParts;
import dev.muster.service.discovery.InstanceView;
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
import java.util.function.Function;
import java.util.function.Supplier;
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

  /** Estimates the heap of the decoded instance that an endpoint retains. */
  private static final int INSTANCE_BYTES_PER_JSON_BYTE = 6;

  private final DnsSettings settings;
  private final DoubleSupplier random;
  private final EndpointCache<DnsEndpoint> endpoints = new EndpointCache<>(service -> 0);
  private final String endpointFormat;
  private final Name nameServer;
  private final Name hostmaster;
  private final AddressNames addressNames;

  /** Creates the zone. {@code random} is thread-safe and uniform in [0, 1). */
  MusterZone(DnsSettings settings, DoubleSupplier random) {
    this.settings = settings;
    this.random = random;
    this.endpointFormat = "dns " + settings.domain();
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
  public boolean isSlow(Snapshot snapshot, Name name, int answersMax) {
    Resolved resolved = name.equals(settings.domain()) ? null : resolve(snapshot, name);
    ServiceView service = resolved == null ? null : resolved.service;
    return service != null && endpoints.isSlow(service, answersMax);
  }

  @Override
  public LookupResult find(Snapshot snapshot, Name name, int type, int answersMax) {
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
    snapshot.markAnswered(service, settings.ttlSeconds());
    return serviceRecords(resolved, service, name, type, answersMax);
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
      snapshot.markMissed(namespace, ForeignNames.escape(query.service()));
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

  private record Question(
      List<QueryName.Constraint> constraints, QueryName.@Nullable Port port, int type) {}

  private LookupResult serviceRecords(
      Resolved resolved, ServiceView service, Name name, int type, int answersMax) {
    QueryName query = resolved.query;
    Supplier<List<DnsEndpoint>> decode =
        () -> service.select(SERVING).map(view -> endpoint(view, resolved.name)).toList();
    Function<List<DnsEndpoint>, Answer> prepare = all -> prepare(query, service, all, type);
    // Questions about single instances are too many to cache.
    Answer answer =
        isSingleInstance(query)
            ? prepare.apply(endpoints.endpoints(service, decode))
            : endpoints.answer(
                service, decode, new Question(query.constraints(), query.port(), type), prepare);
    return answer.draw(name, answersMax);
  }

  private DnsEndpoint endpoint(InstanceView view, Name service) {
    return InstanceParts.get(
        view,
        endpointFormat,
        () -> DnsEndpoint.of(view, service),
        endpoint ->
            EndpointCache.ENDPOINT_BYTES + view.json().length() * INSTANCE_BYTES_PER_JSON_BYTE);
  }

  private Answer prepare(QueryName query, ServiceView service, List<DnsEndpoint> all, int type) {
    List<DnsEndpoint> matching =
        all.stream()
            .filter(endpoint -> query.constraints().stream().allMatch(endpoint::matches))
            .filter(endpoint -> endpoint.port(query.port()) != null)
            .toList();
    if (matching.isEmpty() && !exists(query, service)) {
      return (name, max) -> LookupResult.NO_NAME;
    }
    if (type == Type.ANY) {
      return (name, max) -> minimalAny(name);
    }
    DnsEndpoint singleInstance =
        matching.size() == 1 && isSingleInstance(query) ? matching.get(0) : null;
    if (singleInstance != null
        && singleInstance.address() == null
        && singleInstance.target() != null) {
      return (name, max) -> cnameResult(name, singleInstance.target());
    }
    boolean asksForHost = type == Type.A || type == Type.AAAA || type == Type.CNAME;
    if (asksForHost && query.port() == null && hasOnlyHostNames(matching)) {
      return hostRecord(matching);
    }
    return switch (type) {
      case Type.A, Type.AAAA -> addressRecords(query, matching, type);
      case Type.SRV -> srvRecords(query, matching);
      case Type.TXT -> txtRecords(settings.txtRecords() ? matching : List.of());
      default -> (name, max) -> LookupResult.NO_DATA;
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

  /** Returns whether no instance with an IP address can be drawn, and another one can. */
  private static boolean hasOnlyHostNames(List<DnsEndpoint> matching) {
    boolean allZero = matching.stream().allMatch(endpoint -> endpoint.instance().weight() == 0);
    return !matching.isEmpty()
        && matching.stream()
            .filter(endpoint -> allZero || endpoint.instance().weight() > 0)
            .allMatch(endpoint -> endpoint.address() == null && endpoint.target() != null);
  }

  /**
   * Returns a CNAME for one of the hosts, by weight. Its TTL is 0, because a resolver that caches a
   * CNAME also follows it for the service's SRV and TXT records.
   */
  private Answer hostRecord(List<DnsEndpoint> matching) {
    Map<Name, Integer> weights = new LinkedHashMap<>();
    for (DnsEndpoint endpoint : matching) {
      if (endpoint.address() == null && endpoint.target() != null) {
        weights.merge(endpoint.target(), endpoint.instance().weight(), Integer::sum);
      }
    }
    var hosts = new WeightedSample<>(weights);
    return (name, max) ->
        LookupResult.of(List.of(new CNAMERecord(name, DClass.IN, 0, hosts.draw(1, random).get(0))));
  }

  /** Returns each address once, weighted by the total weight of its instances. */
  private Answer addressRecords(QueryName query, List<DnsEndpoint> matching, int type) {
    Map<InetAddress, Integer> weights = new LinkedHashMap<>();
    for (DnsEndpoint endpoint : matching) {
      InetAddress address = endpoint.address();
      if (address != null && query.port() == null && typeOf(address) == type) {
        weights.merge(address, endpoint.instance().weight(), Integer::sum);
      }
    }
    var sample = new WeightedSample<>(weights);
    return (name, max) -> addressSample(name, sample, max);
  }

  LookupResult addressSample(Name name, WeightedSample<InetAddress> addresses, int max) {
    List<Record> records = new ArrayList<>();
    for (InetAddress address : addresses.draw(max, random)) {
      records.addAll(addressRecord(name, address));
    }
    return LookupResult.of(records);
  }

  private record Target(Name name, int port) {}

  private record SrvEntry(Name host, int port, int weight, @Nullable InetAddress address) {}

  private Answer srvRecords(QueryName query, List<DnsEndpoint> matching) {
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
    Map<SrvEntry, Integer> entries = new LinkedHashMap<>();
    weights.forEach((target, weight) ->
        entries.put(
            new SrvEntry(
                target.name, target.port, Math.min(weight, WEIGHT_MAX), addresses.get(target.name)),
            weight));
    var sample = new WeightedSample<>(entries);
    return (name, max) -> srvSample(name, sample, max);
  }

  private LookupResult srvSample(Name name, WeightedSample<SrvEntry> entries, int max) {
    List<Record> records = new ArrayList<>();
    Set<Record> additional = new LinkedHashSet<>();
    for (SrvEntry entry : entries.draw(max, random)) {
      records.add(
          new SRVRecord(
              name,
              DClass.IN,
              settings.ttlSeconds(),
              SRV_PRIORITY,
              entry.weight,
              entry.port,
              entry.host));
      additional.addAll(addressRecord(entry.host, entry.address));
    }
    return new LookupResult(Rcode.NOERROR, records, List.copyOf(additional));
  }

  private Answer txtRecords(List<DnsEndpoint> matching) {
    Map<DnsEndpoint, Integer> weights = new LinkedHashMap<>();
    matching.forEach(endpoint -> weights.put(endpoint, endpoint.instance().weight()));
    var sample = new WeightedSample<>(weights);
    return (name, max) -> {
      List<Record> records = new ArrayList<>();
      for (DnsEndpoint endpoint : sample.draw(max, random)) {
        records.add(new TXTRecord(name, DClass.IN, settings.ttlSeconds(), TxtStrings.of(endpoint)));
      }
      return LookupResult.of(records);
    };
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

  static int typeOf(InetAddress address) {
    return address instanceof Inet4Address ? Type.A : Type.AAAA;
  }
}
