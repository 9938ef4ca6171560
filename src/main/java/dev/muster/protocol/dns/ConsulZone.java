package dev.muster.protocol.dns;

import dev.muster.discovery.AgentOptions;
import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.Health;
import dev.muster.protocol.dns.Zone.Found;
import dev.muster.service.agent.Extras;
import dev.muster.service.agent.InstanceIds;
import dev.muster.service.agent.NodeRecords;
import dev.muster.service.agent.ServiceEntry;
import dev.muster.service.discovery.PublicCatalog.Snapshot;
import dev.muster.service.discovery.ServiceView;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/** Resolves {@link ConsulName}s in one namespace to the records that Consul would return. */
final class ConsulZone implements Authority {
  private static final int SRV_PRIORITY = 1;
  private static final int WEIGHT_MAX = 65_535;
  private static final Pattern NODE_NAME = Pattern.compile("[A-Za-z][A-Za-z0-9._-]*");

  private final DnsSettings settings;
  private final DnsSettings.Consul consul;
  private final DoubleSupplier chance;
  private final EndpointCache<Target> targets = new EndpointCache<>();

  /** Builds the records that both domains have in common. */
  private final Zone common;

  private final Name datacenter;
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
      int weight) {}

  ConsulZone(DnsSettings settings, DnsSettings.Consul consul, DoubleSupplier chance) {
    this.settings = settings;
    this.consul = consul;
    this.chance = chance;
    this.common = new Zone(settings.withDomain(consul.domain()), chance);
    this.datacenter =
        Objects.requireNonNullElse(
            Endpoint.name(consul.datacenter(), consul.domain()), consul.domain());
    this.addressNames = new AddressNames(Objects.requireNonNull(Endpoint.name("addr", datacenter)));
  }

  @Override
  public Name domain() {
    return consul.domain();
  }

  @Override
  public Record authority(Snapshot snapshot) {
    return common.authority(snapshot);
  }

  @Override
  public boolean isSlow(Snapshot snapshot, Name name) {
    ConsulName asked = name.equals(domain()) ? null : parse(name);
    return asked != null
        && (asked.kind() == ConsulName.Kind.NODE
            || services(snapshot, asked).stream().anyMatch(targets::isSlow));
  }

  @Override
  public Found find(Snapshot snapshot, Name name, int type) {
    if (name.equals(domain()) || QueryName.labels(name, domain()).equals(List.of("ns"))) {
      return common.find(snapshot, name, type);
    }
    ConsulName asked = parse(name);
    if (asked == null) {
      return Found.NO_NAME;
    }
    if (asked.subject().isEmpty()) {
      return asked.kind() == ConsulName.Kind.UNSUPPORTED
          ? new Found(Rcode.NOTIMP, List.of(), List.of())
          : Found.NOTHING;
    }
    return switch (asked.kind()) {
      case NODE -> node(snapshot, asked.subject(), name, type);
      case ADDRESS -> {
        InetAddress address = AddressNames.decode(asked.subject());
        yield address == null ? Found.NO_NAME : common.host(name, address, type);
      }
      default -> service(snapshot, asked, name, type);
    };
  }

  private @Nullable ConsulName parse(Name name) {
    return ConsulName.parse(QueryName.labels(name, domain()), consul.datacenter());
  }

  private List<ServiceView> services(Snapshot snapshot, ConsulName asked) {
    return snapshot.servicesIgnoringCase(consul.namespace(), ForeignNames.escape(asked.subject()));
  }

  private Found service(Snapshot snapshot, ConsulName asked, Name name, int type) {
    // Consul shuffles the instances evenly, and leaves weights to the client.
    Map<Target, Integer> matching = new LinkedHashMap<>();
    for (ServiceView service : services(snapshot, asked)) {
      for (Target target : targets.of(service, () -> decode(service))) {
        if (asked.tag().isEmpty() || target.tags.stream().anyMatch(asked.tag()::equalsIgnoreCase)) {
          matching.put(target, 1);
        }
      }
    }
    if (matching.isEmpty()) {
      return Found.NO_NAME;
    }
    if (type == Type.SRV) {
      return srv(Draw.of(matching, DnsLimits.ANSWERS_MAX, chance), name);
    }
    if (type != Type.A && type != Type.AAAA && type != Type.ANY) {
      return Found.NOTHING;
    }
    Map<Record, Integer> addresses = new LinkedHashMap<>();
    for (Target target : matching.keySet()) {
      common.addressOf(name, target.address).stream()
          .filter(record -> type == Type.ANY || record.getType() == type)
          .forEach(record -> addresses.put(record, 1));
    }
    if (!addresses.isEmpty()) {
      return Found.of(Draw.of(addresses, DnsLimits.ANSWERS_MAX, chance));
    }
    matching.keySet().removeIf(target -> target.address != null);
    return matching.isEmpty()
        ? Found.NOTHING
        : alias(name, Draw.of(matching, 1, chance).get(0).host);
  }

  private Found srv(List<Target> drawn, Name name) {
    Set<Record> answers = new LinkedHashSet<>();
    Set<Record> additional = new LinkedHashSet<>();
    for (Target target : drawn) {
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
        additional.addAll(common.addressOf(target.host, target.address));
      }
    }
    return new Found(Rcode.NOERROR, List.copyOf(answers), List.copyOf(additional));
  }

  private List<Target> decode(ServiceView service) {
    return ServiceEntry.all(service)
        .filter(entry -> entry.health() != Health.CRITICAL)
        .map(this::target)
        .toList();
  }

  private Target target(ServiceEntry entry) {
    String host = entry.address().isEmpty() ? entry.nodeAddress() : entry.address();
    InetAddress address = DnsSettings.inet(host);
    Name name;
    if (address == null) {
      name = Endpoint.name(host, Name.root);
    } else if (entry.address().isEmpty() && NODE_NAME.matcher(entry.node()).matches()) {
      name = Endpoint.name(entry.node() + ".node", datacenter);
    } else {
      name = addressNames.encode(address);
    }
    int weight =
        entry.health() == Health.PASSING
            ? entry.weight()
            : entry.extras().json(Extras.Key.WARNING_WEIGHT).asInt(1);
    return new Target(
        entry.tags(), address, name, entry.port(), Math.max(0, Math.min(weight, WEIGHT_MAX)));
  }

  private Found node(Snapshot snapshot, String node, Name name, int type) {
    ServiceEntry entry = findNode(snapshot, node).orElse(null);
    if (entry == null) {
      return Found.NO_NAME;
    }
    if (type == Type.TXT) {
      return Found.of(
          settings.txtRecords()
              ? entry.nodeMeta().entrySet().stream()
                  .map(pair -> TxtStrings.of(pair.getKey(), pair.getValue()))
                  .filter(strings -> !strings.isEmpty())
                  .limit(DnsLimits.ANSWERS_MAX)
                  .<Record>map(
                      strings -> new TXTRecord(name, DClass.IN, settings.ttlSeconds(), strings))
                  .toList()
              : List.of());
    }
    InetAddress address = DnsSettings.inet(entry.nodeAddress());
    return address == null
        ? alias(name, Endpoint.name(entry.nodeAddress(), Name.root))
        : common.host(name, address, type);
  }

  /** Finds a node's record, or else anything that is registered on it. */
  private Optional<ServiceEntry> findNode(Snapshot snapshot, String node) {
    ServiceView records = snapshot.service(consul.namespace(), AgentOptions.NODES_SERVICE);
    Stream<ServiceEntry> registered =
        snapshot.services(consul.namespace()).stream()
            .map(
                service ->
                    ServiceEntry.registeredOn(
                            snapshot.service(consul.namespace(), service), node, null)
                        .findFirst())
            .flatMap(Optional::stream);
    return records.idsIgnoringCase(InstanceIds.of(node, NodeRecords.NODE_ID)).stream()
        .findFirst()
        .flatMap(id -> ServiceEntry.find(records, id))
        .or(registered::findFirst);
  }

  private Found alias(Name name, @Nullable Name host) {
    return host == null
        ? Found.NOTHING
        : Found.of(List.of(new CNAMERecord(name, DClass.IN, settings.ttlSeconds(), host)));
  }
}
