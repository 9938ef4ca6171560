package dev.muster.bridge.migration;

import dev.muster.bridge.migration.Migration.ConsumerGroup;
import dev.muster.bridge.migration.Migration.MigratingService;
import dev.muster.bridge.migration.Migration.MigrationTotals;
import dev.muster.bridge.migration.Migration.ProviderGroup;
import dev.muster.discovery.Registrant;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.Cursor;
import dev.muster.store.core.Node;
import dev.muster.subscription.ClientIdentity;
import dev.muster.subscription.Library;
import dev.muster.subscription.ServiceConsumer;
import dev.muster.subscription.SubscriptionListing;
import dev.muster.subscription.SubscriptionRegistry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Migration} report. It visits every instance of the namespace, so it must run on a
 * worker thread.
 */
final class MigrationScan {
  /**
   * The most groups of providers, and the most groups of consumers, that are listed for one
   * service.
   */
  static final int GROUPS_MAX = 50;

  /** The value in {@link #serviceByAddress} for an address at which several services run. */
  private static final String SEVERAL = "";

  private final NavigableMap<String, Node> services = new TreeMap<>();
  private final SubscriptionListing<ServiceConsumer> listing;
  private final Map<String, String> serviceByAddress = new HashMap<>();

  /**
   * The consumers by the name of the service that they read. The map ignores case, as Eureka and
   * Consul do.
   */
  private final Map<String, List<ConsumerGroup>> consumers =
      new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  private int consumerCount;
  private int servicesMoved;
  private int onMuster;
  private int onlyRemote;

  private record GroupKey(
      String owner, boolean isService, String protocol, @Nullable String library) {}

  MigrationScan(@Nullable Node namespace, SubscriptionListing<ServiceConsumer> listing) {
    this.listing = listing;
    if (namespace != null) {
      namespace.children().forEach(this::addService);
    }
    listing.entries().stream().filter(MigrationScan::isApplication).forEach(this::addConsumer);
  }

  /**
   * Returns false for browsers and {@code muster compare}, whose reads do not show that an
   * application has moved.
   */
  private static boolean isApplication(ServiceConsumer consumer) {
    String agent = consumer.identity().agent();
    return !agent.startsWith("Mozilla/") && !agent.startsWith("muster-compare");
  }

  private void addService(String name, Node service) {
    List<Node> instances = instancesOf(service);
    if (name.equals(AgentOptions.NODES_SERVICE) || instances.isEmpty()) {
      return;
    }
    services.put(name, service);
    int copies = 0;
    for (Node instance : instances) {
      copies += Copies.bridgeOf(instance) == null ? 0 : 1;
      addAddress(StoredInstance.scanAddress(instance), name);
      Registrant registrant = Registrant.of(instance);
      if (registrant != null && registrant.address() != null) {
        addAddress(registrant.address(), name);
      }
    }
    servicesMoved += copies == 0 ? 1 : 0;
    onlyRemote += copies;
    onMuster += instances.size() - copies;
  }

  /** Leaves out the instances of other regions, which are not waiting to be moved. */
  private static List<Node> instancesOf(Node service) {
    return InstanceKey.instances(service).values().stream()
        .filter(instance -> !Copies.isRemote(instance))
        .toList();
  }

  private void addAddress(String address, String service) {
    serviceByAddress.merge(
        address, service, (known, added) -> known.equals(added) ? known : SEVERAL);
  }

  private void addConsumer(ServiceConsumer consumer) {
    ClientIdentity identity = consumer.identity();
    var single =
        new ConsumerGroup(
            Objects.requireNonNullElse(identity.client(), identity.address()),
            serviceOf(identity),
            identity.protocol(),
            Library.text(identity.agent()),
            1,
            TimeUnit.MILLISECONDS.toSeconds(consumer.idleMillis()));
    consumerCount++;
    for (String service : consumer.services()) {
      consumers.computeIfAbsent(service, first -> new ArrayList<>()).add(single);
    }
  }

  /**
   * Returns the service that a consumer belongs to: the one in a client name such as {@code
   * cart@host}, or else the only service at the consumer's address. Returns null if there is
   * neither.
   */
  private @Nullable String serviceOf(ClientIdentity identity) {
    String application = Objects.requireNonNullElse(identity.client(), "").split("@", 2)[0];
    if (services.containsKey(application)) {
      return application;
    }
    String service = serviceByAddress.get(identity.address());
    return SEVERAL.equals(service) ? null : service;
  }

  /**
   * Returns the report with one page of the services that have instances.
   *
   * @param search lowercase text that a service's name must contain, ignoring case, or null for all
   *     services
   */
  Migration page(@Nullable String search, Cursor cursor) {
    List<String> found =
        services.tailMap(cursor.after(), false).keySet().stream()
            .filter(name -> search == null || name.toLowerCase(Locale.ROOT).contains(search))
            .limit(cursor.limit() + 1L)
            .toList();
    List<ConsumerGroup> ofAll =
        consumers.getOrDefault(SubscriptionRegistry.ALL_SERVICES, List.of());
    return new Migration(
        new MigrationTotals(services.size(), servicesMoved, onMuster, onlyRemote, consumerCount),
        found.stream().limit(cursor.limit()).map(this::describe).toList(),
        cursor.next(found, cursor.limit(), name -> name),
        group(ofAll),
        ofAll.size(),
        listing.untracked(),
        listing.silentNodes());
  }

  private MigratingService describe(String name) {
    Map<String, Integer> bridges = new TreeMap<>();
    Map<ProviderGroup, Integer> providers = new LinkedHashMap<>();
    for (Node instance : instancesOf(Objects.requireNonNull(services.get(name)))) {
      String bridge = Copies.bridgeOf(instance);
      Registrant by = Registrant.of(instance);
      if (bridge != null) {
        bridges.merge(bridge, 1, Integer::sum);
      } else if (by == null) {
        providers.merge(new ProviderGroup(null, null, 0), 1, Integer::sum);
      } else {
        providers.merge(new ProviderGroup(by.protocol(), by.library(), 0), 1, Integer::sum);
      }
    }
    List<ConsumerGroup> readers = consumers.getOrDefault(name, List.of());
    return new MigratingService(
        name,
        providers.values().stream().mapToInt(Integer::intValue).sum(),
        bridges.values().stream().mapToInt(Integer::intValue).sum(),
        bridges,
        providers.entrySet().stream()
            .map(each ->
                new ProviderGroup(
                    each.getKey().protocol(), each.getKey().library(), each.getValue()))
            .sorted(Comparator.comparingInt(ProviderGroup::instances).reversed())
            .limit(GROUPS_MAX)
            .toList(),
        group(readers),
        readers.size());
  }

  /** Merges consumers into groups, and returns the {@link #GROUPS_MAX} largest. */
  private static List<ConsumerGroup> group(List<ConsumerGroup> clients) {
    Map<GroupKey, ConsumerGroup> groups = new HashMap<>();
    for (ConsumerGroup client : clients) {
      String owner = Objects.requireNonNullElse(client.service(), client.client());
      var key = new GroupKey(owner, client.service() != null, client.protocol(), client.library());
      groups.merge(key, client, MigrationScan::merge);
    }
    return groups.values().stream()
        .sorted(
            Comparator.comparingInt(ConsumerGroup::clients)
                .reversed()
                .thenComparing(ConsumerGroup::client))
        .limit(GROUPS_MAX)
        .toList();
  }

  private static ConsumerGroup merge(ConsumerGroup a, ConsumerGroup b) {
    return new ConsumerGroup(
        a.client().compareTo(b.client()) <= 0 ? a.client() : b.client(),
        a.service(),
        a.protocol(),
        a.library(),
        a.clients() + b.clients(),
        Math.min(a.heardSecondsAgo(), b.heardSecondsAgo()));
  }
}
