package dev.muster.config.application.process;

import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.format.selector.AddressRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the instance that a configuration client has registered. In order of precedence:
 *
 * <ol>
 *   <li>The instance declares the client, which Muster's own clients do when they register.
 *   <li>The instance's id is the client's name, or the part of it after an {@code @}, and the
 *       instance declares no other process.
 *   <li>An instance that no other client has is at the client's address. It must belong to the
 *       client's application or, if the client names none, be the only service there or the one
 *       that the client's items are named after.
 * </ol>
 *
 * <p>A client has two addresses: the one in its name, and that of its connection, which may be a
 * proxy's. If {@code till@10.0.0.1} and {@code till@10.0.0.2} connect through one proxy, and the
 * first deregisters, the second's instance is still registered from the proxy. It must not become
 * the first one's, whose end would then go unnoticed.
 *
 * <p>Each rule considers only the services that the process's application or items are named after,
 * and the instances that are {@linkplain RegisteredInstance.Decoder#trust trusted} for it.
 */
final class InstanceJoin {
  private final Map<String, List<RegisteredInstance>> byClient = new HashMap<>();
  private final Map<String, List<RegisteredInstance>> byId = new HashMap<>();
  private final Map<String, List<RegisteredInstance>> byAddress = new HashMap<>();
  private final Map<String, List<RegisteredInstance>> byOrigin = new HashMap<>();
  private final Set<String> needTrust = new HashSet<>();
  private final BiPredicate<Identity, RegisteredInstance> trust;
  private final ServiceCatalog catalog;
  private final List<ClientProcess> processes;

  /** Indexes only the names that the processes have, because a catalog can be much larger. */
  InstanceJoin(
      List<ClientProcess> processes,
      ServiceCatalog catalog,
      List<String> services,
      BiPredicate<Identity, RegisteredInstance> trust) {
    this.trust = trust;
    this.catalog = catalog;
    this.processes = processes;
    Set<String> wanted = new HashSet<>();
    for (ClientProcess process : processes) {
      names(process.client()).forEach(wanted::add);
      wanted.add(process.identity().address());
    }
    for (String service : services) {
      for (RegisteredInstance each : catalog.instances(service)) {
        index(byClient, each.client(), each, wanted);
        index(byId, each.id(), each, wanted);
        index(byAddress, each.address(), each, wanted);
        index(byOrigin, each.registeredFrom(), each, wanted);
      }
    }
  }

  private static void index(
      Map<String, List<RegisteredInstance>> map,
      @Nullable String key,
      RegisteredInstance value,
      Set<String> wanted) {
    if (key != null && wanted.contains(key)) {
      map.computeIfAbsent(key, first -> new ArrayList<>(1)).add(value);
    }
  }

  /**
   * Returns the names through which the rules can lead a process to a service. Such a name is the
   * service's own, or the client, id, address or origin of one of its instances.
   */
  static Stream<String> links(ClientProcess process) {
    Identity identity = process.identity();
    String service = ServiceCatalog.fold(service(process));
    if (process.application() == null) {
      return Stream.concat(Stream.of(service, identity.address()), names(identity.client()));
    }
    return identity.kind() == Kind.OWN
        ? Stream.concat(Stream.of(service), names(identity.client()))
        : Stream.of(service, identity.client());
  }

  /** Returns the application in a name such as {@code cart@host}, or an empty string. */
  static String applicationIn(String client) {
    return client.substring(0, Math.max(0, client.indexOf('@')));
  }

  /** Returns the ids and addresses that a client's name may refer to. */
  private static Stream<String> names(String client) {
    return client.indexOf('@') < 0 ? Stream.of(client) : Stream.of(client, host(client));
  }

  private static String host(String client) {
    return client.substring(client.lastIndexOf('@') + 1);
  }

  static Stream<RegisteredInstance> lookUp(
      Map<String, List<RegisteredInstance>> map, String client) {
    return names(client).flatMap(name -> map.getOrDefault(name, List.of()).stream());
  }

  /** Returns the processes with their instances, and with the applications that these reveal. */
  List<ClientProcess> join() {
    Set<RegisteredInstance> taken = new HashSet<>();
    processes.forEach(each -> taken.addAll(byClient.getOrDefault(each.client(), List.of())));
    List<List<RegisteredInstance>> exact =
        processes.stream().map(each -> exact(each, taken, eligibleFor(each))).toList();
    exact.forEach(taken::addAll);
    List<List<RegisteredInstance>> nearby = byAddresses(exact, taken);
    Map<RegisteredInstance, Integer> claims = new HashMap<>();
    nearby.stream().flatMap(List::stream).forEach(each -> claims.merge(each, 1, Integer::sum));
    List<ClientProcess> joined = new ArrayList<>();
    for (int i = 0; i < processes.size(); i++) {
      ClientProcess process = processes.get(i);
      List<RegisteredInstance> near = nearby.get(i);
      // A name of Muster's own clients is one process, so an ambiguous address proves nothing.
      boolean isAmbiguous =
          process.identity().kind() == Kind.OWN
              && (near.size() > 1
                  || near.stream().anyMatch(each -> claims.getOrDefault(each, 0) > 1));
      List<RegisteredInstance> instances = near.isEmpty() || isAmbiguous ? exact.get(i) : near;
      joined.add(
          new ClientProcess(
              process.application() == null && !instances.isEmpty()
                  ? instances.get(0).service()
                  : process.application(),
              process.records(),
              instances,
              process.isEnded() && (process.singleReadMillis() == null || instances.isEmpty()),
              process.createdRevision()));
    }
    return joined;
  }

  /**
   * Applies the third rule to each process that has no exact match: first by the address in its
   * name, and then by that of its connection.
   */
  private List<List<RegisteredInstance>> byAddresses(
      List<List<RegisteredInstance>> exact, Set<RegisteredInstance> taken) {
    List<List<RegisteredInstance>> found = new ArrayList<>();
    Set<RegisteredInstance> takenOrNamed = new HashSet<>(taken);
    Set<Proxy> proxies = new HashSet<>();
    for (int i = 0; i < processes.size(); i++) {
      ClientProcess process = processes.get(i);
      List<RegisteredInstance> named =
          exact.get(i).isEmpty()
              ? select(process, lookUp(byAddress, process.client()), taken)
              : List.of();
      found.add(named);
      Proxy proxy = Proxy.of(process);
      if (proxy != null && !named.isEmpty()) {
        takenOrNamed.addAll(named);
        proxies.add(proxy);
      }
    }
    for (int i = 0; i < processes.size(); i++) {
      ClientProcess process = processes.get(i);
      // If its peers behind the proxy name their instances' addresses, then so does this client.
      if (exact.get(i).isEmpty()
          && found.get(i).isEmpty()
          && !proxies.contains(Proxy.of(process))) {
        found.set(i, atConnection(process, takenOrNamed));
      }
    }
    return found;
  }

  /** The address from which other products' clients of a service connect, while naming another. */
  private record Proxy(String address, String service) {
    static @Nullable Proxy of(ClientProcess process) {
      Identity identity = process.identity();
      String host = host(identity.client());
      boolean namesOtherAddress = !host.equals(identity.address()) && AddressRange.isLiteral(host);
      return identity.kind() != Kind.OWN && namesOtherAddress
          ? new Proxy(identity.address(), ServiceCatalog.fold(InstanceJoin.service(process)))
          : null;
    }
  }

  /** Returns the clients for which {@link #join} has asked whether an instance is trusted. */
  Set<String> needTrust() {
    return needTrust;
  }

  private boolean isTrusted(ClientProcess process, RegisteredInstance instance) {
    needTrust.add(process.client());
    return trust.test(process.identity(), instance);
  }

  private Predicate<RegisteredInstance> eligibleFor(ClientProcess process) {
    return instance ->
        instance.service().equalsIgnoreCase(service(process))
            || (process.application() == null
                && process
                    .items()
                    .flatMap(InstanceJoin::namesakesOf)
                    .anyMatch(instance.service()::equalsIgnoreCase))
            || isTrusted(process, instance);
  }

  private List<RegisteredInstance> exact(
      ClientProcess process,
      Set<RegisteredInstance> declaringAny,
      Predicate<RegisteredInstance> isEligible) {
    Identity identity = process.identity();
    String service = service(process);
    List<RegisteredInstance> declaring = byClient.getOrDefault(identity.client(), List.of());
    // A process may register on several ports or under several names, and is still one process.
    RegisteredInstance declared =
        Stream.concat(inService(declaring.stream(), service).stream(), declaring.stream())
            .filter(isEligible)
            .findFirst()
            .orElse(null);
    if (declared != null) {
      return List.of(declared);
    }
    Stream<RegisteredInstance> withId =
        lookUp(byId, identity.client()).filter(each -> !declaringAny.contains(each));
    if (!catalog.instances(service).isEmpty()) {
      return inService(withId, service);
    }
    // The starter can register under another name than its application's.
    List<RegisteredInstance> anywhere = withId.filter(isEligible).toList();
    return identity.kind() == Kind.OWN && anywhere.size() == 1 ? anywhere : List.of();
  }

  private List<RegisteredInstance> atConnection(
      ClientProcess process, Set<RegisteredInstance> taken) {
    String address = process.identity().address();
    List<RegisteredInstance> local =
        select(process, byAddress.getOrDefault(address, List.of()).stream(), taken);
    return local.isEmpty()
        ? select(process, byOrigin.getOrDefault(address, List.of()).stream(), taken)
        : local;
  }

  /** Returns those of the instances at one of a process's addresses that can be its own. */
  private List<RegisteredInstance> select(
      ClientProcess process, Stream<RegisteredInstance> found, Set<RegisteredInstance> taken) {
    if (process.identity().kind() == Kind.OWN && process.isEnded()) {
      return List.of();
    }
    String service = service(process);
    boolean isNamed = process.application() != null || !catalog.instances(service).isEmpty();
    Stream<RegisteredInstance> free =
        found.filter(each -> !taken.contains(each) && !SingleReads.predates(each, process));
    return isNamed
        ? inService(free, service)
        : ofOneService(free.filter(eligibleFor(process)).toList(), process);
  }

  private static String service(ClientProcess process) {
    return process.application() != null ? process.application() : applicationIn(process.client());
  }

  private static List<RegisteredInstance> inService(
      Stream<RegisteredInstance> instances, String service) {
    return instances.filter(each -> each.service().equalsIgnoreCase(service)).toList();
  }

  private static List<RegisteredInstance> ofOneService(
      List<RegisteredInstance> instances, ClientProcess process) {
    Set<String> services =
        instances.stream()
            .map(RegisteredInstance::service)
            .collect(Collectors.toCollection(HashSet::new));
    if (services.size() > 1) {
      services.retainAll(
          process.items().flatMap(InstanceJoin::namesakesOf).collect(Collectors.toSet()));
    }
    return services.size() == 1
        ? inService(instances.stream(), services.iterator().next())
        : List.of();
  }

  /** Returns the applications that an item's file or one of its folders can be named after. */
  static Stream<String> namesakesOf(String item) {
    return Stream.of(item.split("/", -1))
        .flatMap(name ->
            IntStream.rangeClosed(1, name.length())
                .filter(end -> end == name.length() || ".,-+".indexOf(name.charAt(end)) >= 0)
                .mapToObj(end -> name.substring(0, end)));
  }
}
