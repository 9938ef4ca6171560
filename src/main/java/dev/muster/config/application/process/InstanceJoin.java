package dev.muster.config.application.process;

import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
 * <p>Each rule considers only the services that the process's application or items are named after,
 * and the instances that are {@linkplain RegisteredInstance.Decoder#trust trusted} for it.
 */
final class InstanceJoin {
  private final Map<String, List<RegisteredInstance>> byService = new HashMap<>();
  private final Map<String, List<RegisteredInstance>> byClient = new HashMap<>();
  private final Map<String, List<RegisteredInstance>> byId = new HashMap<>();
  private final Map<String, List<RegisteredInstance>> byAddress = new HashMap<>();
  private final Map<String, List<RegisteredInstance>> byOrigin = new HashMap<>();

  /** The instances of each service that {@link #named} was asked about, by all of their names. */
  private final Map<String, Map<String, List<RegisteredInstance>>> byName =
      new ConcurrentHashMap<>();

  private final List<ClientProcess> processes;

  /** Indexes only the names that the processes have, because a catalog can be much larger. */
  InstanceJoin(List<ClientProcess> processes, Map<String, List<RegisteredInstance>> services) {
    this.processes = processes;
    Set<String> wanted = new HashSet<>();
    for (ClientProcess process : processes) {
      names(process.client()).forEach(wanted::add);
      wanted.add(process.identity().address());
    }
    services.forEach(
        (service, instances) -> {
          byService.merge(
              fold(service),
              instances,
              (first, second) -> Stream.concat(first.stream(), second.stream()).toList());
          for (RegisteredInstance each : instances) {
            index(byClient, each.client(), each, wanted::contains);
            index(byId, each.id(), each, wanted::contains);
            index(byAddress, each.address(), each, wanted::contains);
            index(byOrigin, each.registeredFrom(), each, wanted::contains);
          }
        });
  }

  private static void index(
      Map<String, List<RegisteredInstance>> map,
      @Nullable String key,
      RegisteredInstance value,
      Predicate<String> isWanted) {
    if (key != null && isWanted.test(key)) {
      map.computeIfAbsent(key, first -> new ArrayList<>(1)).add(value);
    }
  }

  /** Eureka changes the case of an application's name. */
  private static String fold(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  /** Returns the application in a name such as {@code cart@host}, or an empty string. */
  static String applicationIn(String client) {
    return client.substring(0, Math.max(0, client.indexOf('@')));
  }

  /** Returns the ids and addresses that a client's name may refer to. */
  private static Stream<String> names(String client) {
    return Stream.of(client, client.substring(client.lastIndexOf('@') + 1)).distinct();
  }

  private static Stream<RegisteredInstance> lookUp(
      Map<String, List<RegisteredInstance>> map, String client) {
    return names(client).flatMap(name -> map.getOrDefault(name, List.of()).stream());
  }

  List<RegisteredInstance> ofService(String service) {
    return byService.getOrDefault(fold(service), List.of());
  }

  /** Returns the instances of a service that a client's name alone points to. */
  List<RegisteredInstance> named(String client, String service) {
    return lookUp(byName.computeIfAbsent(service, this::indexNames), client).distinct().toList();
  }

  private Map<String, List<RegisteredInstance>> indexNames(String service) {
    Map<String, List<RegisteredInstance>> map = new HashMap<>();
    for (RegisteredInstance each : ofService(service)) {
      index(map, each.client(), each, any -> true);
      index(map, each.id(), each, any -> true);
      index(map, each.address(), each, any -> true);
    }
    return map;
  }

  /** Returns the processes with their instances, and with the applications that these reveal. */
  List<ClientProcess> join(BiPredicate<Identity, RegisteredInstance> trust) {
    Set<RegisteredInstance> taken = new HashSet<>();
    processes.forEach(each -> taken.addAll(byClient.getOrDefault(each.client(), List.of())));
    List<List<RegisteredInstance>> exact =
        processes.stream().map(each -> exact(each, taken, eligibleFor(each, trust))).toList();
    exact.forEach(taken::addAll);
    List<List<RegisteredInstance>> nearby = new ArrayList<>();
    Map<RegisteredInstance, Integer> claims = new HashMap<>();
    for (int i = 0; i < processes.size(); i++) {
      ClientProcess process = processes.get(i);
      nearby.add(
          exact.get(i).isEmpty()
              ? atAddress(process, taken, eligibleFor(process, trust))
              : List.of());
      nearby.get(i).forEach(instance -> claims.merge(instance, 1, Integer::sum));
    }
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
              process.isEnded(),
              process.createdRevision()));
    }
    return joined;
  }

  private static Predicate<RegisteredInstance> eligibleFor(
      ClientProcess process, BiPredicate<Identity, RegisteredInstance> trust) {
    return instance ->
        instance.service().equalsIgnoreCase(service(process))
            || trust.test(process.identity(), instance)
            || (process.application() == null
                && process
                    .items()
                    .flatMap(InstanceJoin::namesakesOf)
                    .anyMatch(instance.service()::equalsIgnoreCase));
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
    if (!ofService(service).isEmpty()) {
      return inService(withId, service);
    }
    // The starter can register under another name than its application's.
    List<RegisteredInstance> anywhere = withId.filter(isEligible).toList();
    return identity.kind() == Kind.OWN && anywhere.size() == 1 ? anywhere : List.of();
  }

  private List<RegisteredInstance> atAddress(
      ClientProcess process,
      Set<RegisteredInstance> taken,
      Predicate<RegisteredInstance> isEligible) {
    Identity identity = process.identity();
    if (identity.kind() == Kind.OWN && process.isEnded()) {
      return List.of();
    }
    String service = service(process);
    boolean isNamed = process.application() != null || !ofService(service).isEmpty();
    // The host that a client names is more exact than its connection's, which may be a proxy's.
    for (Stream<RegisteredInstance> found :
        List.of(
            lookUp(byAddress, identity.client()),
            byAddress.getOrDefault(identity.address(), List.of()).stream(),
            byOrigin.getOrDefault(identity.address(), List.of()).stream())) {
      Stream<RegisteredInstance> free = found.filter(each -> !taken.contains(each));
      List<RegisteredInstance> own =
          isNamed
              ? inService(free, service)
              : ofOneService(free.filter(isEligible).toList(), process);
      if (!own.isEmpty()) {
        return own;
      }
    }
    return List.of();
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
  private static Stream<String> namesakesOf(String item) {
    return Stream.of(item.split("/", -1))
        .flatMap(
            name ->
                IntStream.rangeClosed(1, name.length())
                    .filter(end -> end == name.length() || ".,-+".indexOf(name.charAt(end)) >= 0)
                    .mapToObj(end -> name.substring(0, end)));
  }
}
