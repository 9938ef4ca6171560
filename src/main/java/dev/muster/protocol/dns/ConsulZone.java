package dev.muster.protocol.dns;

import dev.muster.compat.consul.agent.Extras;
import dev.muster.compat.consul.agent.InstanceIds;
import dev.muster.compat.consul.agent.NodeRecords;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.protocol.dns.EndpointCache.Answer;
import dev.muster.protocol.dns.MusterZone.LookupResult;
import dev.muster.service.discovery.PublicCatalog.Snapshot;
import dev.muster.service.discovery.ServiceView;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/** Resolves {@link ConsulName}s in one namespace to the records that Consul would return. */
final class ConsulZone implements AuthoritativeZone {
  private static final int SRV_PRIORITY = 1;
  private static final String PORT_SUFFIX = ".port";
  private static final int WEIGHT_MAX = 65_535;
  private static final Pattern NODE_NAME = Pattern.compile("[A-Za-z][A-Za-z0-9._-]*");

  private final DnsSettings settings;
  private final DnsSettings.Consul consul;
  private final DoubleSupplier random;

  /** A target may have the address of its Consul node. */
  private final EndpointCache<Target> targets =
      new EndpointCache<>(service -> service.nodeRecords().version());

  /** Builds the records that both domains have in common. */
  private final MusterZone musterZone;

  private final Name datacenter;
  private final String targetFormat;
  private final AddressNames addressNames;

  /**
   * An instance that is not critical.
   *
   * @param address null if the instance has a host name
   * @param host the SRV target, or null if it does not fit into a name
   */
  private record Target(
      List<String> tags,
      @Nullable InetAddress address,
      @Nullable Name host,
      int port,
      Map<String, Integer> namedPorts,
      int weight) {

    /** Returns the target as a tag or {@code NAME.port} selects it, or null if it does not. */
    @Nullable Target select(String qualifier) {
      if (qualifier.isEmpty() || tags.stream().anyMatch(qualifier::equalsIgnoreCase)) {
        return this;
      }
      Integer named =
          qualifier.endsWith(PORT_SUFFIX)
              ? namedPorts.get(qualifier.substring(0, qualifier.length() - PORT_SUFFIX.length()))
              : null;
      return named == null ? null : new Target(tags, address, host, named, namedPorts, weight);
    }
  }

  ConsulZone(DnsSettings settings, DnsSettings.Consul consul, DoubleSupplier random) {
    this.settings = settings;
    this.consul = consul;
    this.random = random;
    this.musterZone = new MusterZone(settings.withDomain(consul.domain()), random);
    this.datacenter =
        Objects.requireNonNullElse(
            DnsEndpoint.parseName(consul.datacenter(), consul.domain()), consul.domain());
    this.targetFormat = "consul dns " + datacenter;
    this.addressNames =
        new AddressNames(Objects.requireNonNull(DnsEndpoint.parseName("addr", datacenter)));
  }

  @Override
  public Name domain() {
    return consul.domain();
  }

  @Override
  public Record soaRecord(Snapshot snapshot) {
    return musterZone.soaRecord(snapshot);
  }

  @Override
  public boolean isSlow(Snapshot snapshot, Name name, int answersMax) {
    ConsulName query = name.equals(domain()) ? null : parse(name);
    return query != null
        && (query.kind() == ConsulName.Kind.NODE
            || services(snapshot, query).stream()
                .anyMatch(service -> targets.isSlow(service, answersMax)));
  }

  @Override
  public LookupResult find(Snapshot snapshot, Name name, int type, int answersMax) {
    if (name.equals(domain()) || QueryName.labels(name, domain()).equals(List.of("ns"))) {
      return musterZone.find(snapshot, name, type, answersMax);
    }
    ConsulName query = parse(name);
    if (query == null) {
      return LookupResult.NO_NAME;
    }
    if (query.subject().isEmpty()) {
      return query.kind() == ConsulName.Kind.UNSUPPORTED
          ? new LookupResult(Rcode.NOTIMP, List.of(), List.of())
          : LookupResult.NO_DATA;
    }
    return switch (query.kind()) {
      case NODE -> node(snapshot, query.subject(), name, type);
      case ADDRESS -> {
        InetAddress address = AddressNames.decode(query.subject());
        yield address == null
            ? LookupResult.NO_NAME
            : musterZone.addressResult(name, address, type);
      }
      default -> service(snapshot, query, name, type, answersMax);
    };
  }

  private @Nullable ConsulName parse(Name name) {
    return ConsulName.parse(QueryName.labels(name, domain()), consul.datacenter());
  }

  private List<ServiceView> services(Snapshot snapshot, ConsulName query) {
    return snapshot.servicesIgnoringCase(consul.namespace(), ForeignNames.escape(query.subject()));
  }

  private LookupResult service(
      Snapshot snapshot, ConsulName query, Name name, int type, int answersMax) {
    List<ServiceView> services = services(snapshot, query);
    services.forEach(service -> snapshot.markAnswered(service, settings.ttlSeconds()));
    if (services.isEmpty()) {
      snapshot.markMissed(consul.namespace(), ForeignNames.escape(query.subject()));
    }
    Function<List<Target>, Answer> prepare = all -> prepare(all, query.tag(), type);
    if (services.size() == 1) {
      ServiceView service = services.get(0);
      return targets
          .answer(service, () -> decodeTargets(service), List.of(query.tag(), type), prepare)
          .draw(name, answersMax);
    }
    List<Target> all = new ArrayList<>();
    services.forEach(
        service -> all.addAll(targets.endpoints(service, () -> decodeTargets(service))));
    return prepare.apply(all).draw(name, answersMax);
  }

  private Answer prepare(List<Target> all, String tag, int type) {
    List<Target> matching =
        all.stream().map(target -> target.select(tag)).filter(Objects::nonNull).toList();
    if (matching.isEmpty()) {
      return (name, max) -> LookupResult.NO_NAME;
    }
    if (type == Type.SRV) {
      WeightedSample<Target> sample = evenly(matching.stream());
      return (name, max) -> srv(sample.draw(max, random), name);
    }
    WeightedSample<InetAddress> addresses =
        evenly(
            matching.stream()
                .map(Target::address)
                .filter(Objects::nonNull)
                .filter(address -> type == Type.ANY || MusterZone.typeOf(address) == type));
    if (!addresses.isEmpty()) {
      return (name, max) -> musterZone.addressSample(name, addresses, max);
    }
    WeightedSample<Target> hosts =
        evenly(matching.stream().filter(target -> target.address == null));
    return (name, max) ->
        hosts.isEmpty()
            ? LookupResult.NO_DATA
            : musterZone.cnameResult(name, hosts.draw(1, random).get(0).host);
  }

  /** Consul shuffles the instances evenly, and leaves weights to the client. */
  private static <T> WeightedSample<T> evenly(Stream<T> items) {
    Map<T, Integer> weights = new LinkedHashMap<>();
    items.forEach(item -> weights.put(item, 1));
    return new WeightedSample<>(weights);
  }

  private LookupResult srv(List<Target> sampled, Name name) {
    Set<Record> answers = new LinkedHashSet<>();
    Set<Record> additional = new LinkedHashSet<>();
    for (Target target : sampled) {
      if (target.host != null) {
        answers.add(
            new SRVRecord(
                name,
                DClass.IN,
                settings.ttlSeconds(),
                SRV_PRIORITY,
                target.weight,
                target.port,
                target.host));
        additional.addAll(musterZone.addressRecord(target.host, target.address));
      }
    }
    return new LookupResult(Rcode.NOERROR, List.copyOf(answers), List.copyOf(additional));
  }

  private List<Target> decodeTargets(ServiceView service) {
    return ServiceEntry.all(service)
        .map(entry ->
            entry.derived(
                targetFormat,
                () ->
                    Optional.of(entry)
                        .filter(each -> each.health() != Health.CRITICAL)
                        .map(this::target),
                target -> EndpointCache.ENDPOINT_BYTES))
        .flatMap(Optional::stream)
        .toList();
  }

  private Target target(ServiceEntry entry) {
    String host = entry.address().isEmpty() ? entry.nodeAddress() : entry.address();
    InetAddress address = DnsSettings.parseAddress(host);
    Name name;
    if (address == null) {
      name = DnsEndpoint.parseName(host, Name.root);
    } else if (entry.address().isEmpty() && NODE_NAME.matcher(entry.node()).matches()) {
      name = DnsEndpoint.parseName(entry.node() + ".node", datacenter);
    } else {
      name = addressNames.encode(address);
    }
    int weight =
        entry.health() == Health.PASSING
            ? entry.weight()
            : entry.extras().json(Extras.Key.WARNING_WEIGHT).asInt(1);
    return new Target(
        entry.tags(),
        address,
        name,
        entry.port(),
        entry.namedPorts(),
        Math.max(0, Math.min(weight, WEIGHT_MAX)));
  }

  private LookupResult node(Snapshot snapshot, String node, Name name, int type) {
    ServiceEntry entry = findNode(snapshot, node).orElse(null);
    if (entry == null) {
      return LookupResult.NO_NAME;
    }
    if (type == Type.TXT) {
      return LookupResult.of(
          settings.txtRecords()
              ? entry.nodeMeta().entrySet().stream()
                  .map(pair -> TxtStrings.of(pair.getKey(), pair.getValue()))
                  .filter(strings -> !strings.isEmpty())
                  .<Record>map(
                      strings -> new TXTRecord(name, DClass.IN, settings.ttlSeconds(), strings))
                  .toList()
              : List.of());
    }
    InetAddress address = DnsSettings.parseAddress(entry.nodeAddress());
    return address == null
        ? musterZone.cnameResult(name, DnsEndpoint.parseName(entry.nodeAddress(), Name.root))
        : musterZone.addressResult(name, address, type);
  }

  /** Finds a node's record, or else anything that is registered on it. */
  private Optional<ServiceEntry> findNode(Snapshot snapshot, String node) {
    ServiceView records = snapshot.service(consul.namespace(), AgentOptions.NODES_SERVICE);
    Stream<ServiceEntry> registered =
        snapshot.services(consul.namespace()).stream()
            .map(service ->
                ServiceEntry.registeredOn(snapshot.service(consul.namespace(), service), node, null)
                    .findFirst())
            .flatMap(Optional::stream);
    return records.idsIgnoringCase(InstanceIds.of(node, NodeRecords.NODE_ID)).stream()
        .findFirst()
        .flatMap(id -> ServiceEntry.find(records, id))
        .or(registered::findFirst);
  }
}
