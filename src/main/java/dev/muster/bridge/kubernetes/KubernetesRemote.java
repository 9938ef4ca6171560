package dev.muster.bridge.kubernetes;

import static java.util.Objects.requireNonNullElse;

import dev.muster.audit.AuditEntry;
import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.KubernetesSettings;
import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemotePlatform;
import dev.muster.bridge.engine.RemotePlatform.Reconciled;
import dev.muster.bridge.engine.SyncContext;
import dev.muster.bridge.kubernetes.PodRegistrations.ServicePod;
import dev.muster.config.application.FilledObjects;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.secret.TextCipher;
import dev.muster.error.MusterException;
import dev.muster.format.Problem;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteServer;
import dev.muster.service.Listing;
import dev.muster.store.core.Node;
import dev.muster.store.memory.FetchMemory;
import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.ClusterClock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bridge's client for one Kubernetes namespace. It keeps importing as long as it can read the
 * EndpointSlices, and the status says what else it cannot read.
 */
final class KubernetesRemote implements RemotePlatform {
  /** The pause between requests for the Services while the permission is missing. */
  private static final long FORBIDDEN_RETRY_MILLIS = 5_000;

  private static final Problem SERVICES_FORBIDDEN =
      new Problem(
          "*",
          "services",
          "The bridge lacks the permission to list and watch services. Upgrade the chart, or add it to your own Role."
              + " Until then, a default port that is not named http can be the wrong one, and ExternalName Services are missing.");

  private final Informer<EndpointSlice> slices;
  private final Informer<Service> services;
  private final Informer<Pod> pods;
  private final List<Informer<ConfigObject>> configObjects = new ArrayList<>();
  private final PodRegistrations registrations;
  private final ConfigFiller filler;
  private final ClusterClock clock;
  private final boolean isFiltered;

  /** Covers the informers' objects. The engine accounts for the listing. */
  private final FetchMemory.Retention retained = Heap.FETCHES.retention();

  private volatile boolean isWatching;

  /** When the Services were last refused, or null if they have been read since. */
  private @Nullable Long forbiddenMillis;

  /** The inputs of {@link #listing}, or null before the first. */
  private @Nullable Routing routing;

  private Listing listing = new Listing(List.of(), List.of());
  private Seen seen = new Seen(null, List.of(), null);

  private record Routing(List<Service> services, List<EndpointSlice> slices, List<Pod> pods) {
    long heapBytes() {
      return services.stream().mapToLong(Service::heapBytes).sum()
          + slices.stream().mapToLong(EndpointSlice::heapBytes).sum()
          + pods.stream().mapToLong(Pod::heapBytes).sum();
    }
  }

  /**
   * What the latest listing has read for {@link #reconcile}.
   *
   * @param routing null if the pods could not be read
   * @param error why some kind of object could not be read, or null
   */
  private record Seen(
      @Nullable Routing routing, List<ConfigObject> objects, @Nullable String error) {}

  KubernetesRemote(
      Supplier<RemoteServer> server,
      BridgeSettings settings,
      EffectiveConfigs configs,
      TextCipher cipher,
      Consumer<AuditEntry> audit,
      ClusterClock clock) {
    this.clock = clock;
    String namespace = RemoteServer.encode("/namespaces/%s", settings.remoteNamespace());
    String core = "/api/v1" + namespace;
    KubernetesSettings options = settings.kubernetes();
    isFiltered = !options.labelSelector().isBlank();
    String selector = isFiltered ? options.labelSelector() : "";
    slices =
        new Informer<>(
            server,
            "/apis/discovery.k8s.io/v1" + namespace + "/endpointslices",
            EndpointSlice.SERVICE_LABEL + (isFiltered ? "," + selector : ""),
            EndpointSlice::read,
            EndpointSlice::heapBytes);
    services =
        new Informer<>(server, core + "/services", selector, Service::read, Service::heapBytes);
    pods = new Informer<>(server, core + "/pods", "", Pod::read, Pod::heapBytes);
    for (ConfigObject.Kind kind : ConfigObject.Kind.values()) {
      if (kind == ConfigObject.Kind.SECRET ? options.secrets() : options.configMaps()) {
        configObjects.add(
            new Informer<>(
                server,
                core + "/" + kind.resource,
                ConfigObject.APPLICATION,
                object -> ConfigObject.read(kind, object),
                ConfigObject::heapBytes));
      }
    }
    registrations = new PodRegistrations(settings.remoteNamespace());
    filler = new ConfigFiller(server, core, configs, cipher, audit);
  }

  @Override
  public void watch(Runnable onChange) {
    isWatching = true;
    informers().forEach(informer -> informer.watch(onChange));
  }

  @Override
  public void close() {
    informers().forEach(Informer::close);
    retained.close();
  }

  private Stream<Informer<?>> informers() {
    return Stream.concat(Stream.of(slices, services, pods), configObjects.stream());
  }

  @Override
  public Listing list() {
    List<EndpointSlice> currentSlices = slices.current();
    List<String> errors = new ArrayList<>();
    List<Service> currentServices = tryRead(this::currentServices, errors);
    List<Pod> currentPods = tryRead(pods::current, errors);
    List<ConfigObject> objects = new ArrayList<>();
    for (Informer<ConfigObject> informer : configObjects) {
      objects.addAll(requireNonNullElse(tryRead(informer::current, errors), List.of()));
    }
    // A preview has no other way to report an error. And without the Services, a first listing
    // would change the ports of the copies that an earlier leader has made.
    if (isWatching ? currentServices == null && routing == null : !errors.isEmpty()) {
      throw new RemoteException(errors.get(0));
    }
    Routing last = requireNonNullElse(routing, new Routing(List.of(), List.of(), List.of()));
    var current =
        new Routing(
            requireNonNullElse(currentServices, last.services),
            currentSlices,
            requireNonNullElse(currentPods, last.pods));
    if (isWatching) {
      retained.resize(
          current.heapBytes() + objects.stream().mapToLong(ConfigObject::heapBytes).sum());
    }
    if (!current.equals(routing)) {
      listing = ServiceInstances.join(current.services, current.slices, current.pods, isFiltered);
    }
    routing = current;
    seen =
        new Seen(
            currentPods == null ? null : current, objects, errors.isEmpty() ? null : errors.get(0));
    return listing;
  }

  /** Returns the objects, or else adds an error and returns null. */
  private static <T> @Nullable List<T> tryRead(Supplier<List<T>> read, List<String> errors) {
    try {
      return read.get();
    } catch (RemoteException failure) {
      errors.add(SyncContext.describe(failure));
      return null;
    }
  }

  /** Returns the Services, or none if the bridge may not read them. */
  private List<Service> currentServices() {
    if (forbiddenMillis != null
        && clock.monotonicMillis() - forbiddenMillis < FORBIDDEN_RETRY_MILLIS) {
      return List.of();
    }
    try {
      List<Service> current = services.current();
      forbiddenMillis = null;
      return current;
    } catch (RemoteException failure) {
      if (failure.status() != 403) {
        throw failure;
      }
      forbiddenMillis = clock.monotonicMillis();
      return List.of();
    }
  }

  @Override
  public Reconciled reconcile(SyncContext context, Bridge bridge, Listing listing) {
    List<Problem> problems = new ArrayList<>();
    if (forbiddenMillis != null) {
      problems.add(SERVICES_FORBIDDEN);
    }
    List<RemoteInstance> imports = listing.instances();
    boolean hasBacklog = false;
    Routing current = seen.routing;
    if (current != null) {
      PodRegistrations.Outcome bound =
          registrations.update(context, bridge, current.pods, current.services, imports);
      // A pod shows that it is terminating before the controller updates its slices.
      Set<String> terminating =
          current.pods.stream()
              .filter(Pod::isTerminating)
              .map(Pod::uid)
              .collect(Collectors.toSet());
      imports =
          imports.stream()
              .filter(each -> !terminating.contains(each.handle()))
              .filter(each ->
                  !bound.registered().contains(new ServicePod(each.service(), each.handle())))
              .toList();
      problems.addAll(bound.problems());
      hasBacklog = !bound.isComplete();
    }
    if (seen.error == null) {
      recordFilled(context, bridge);
    }
    ConfigFiller.Outcome filled = filler.update(context, bridge, seen.objects);
    problems.addAll(filled.problems());
    return new Reconciled(
        new Listing(imports, listing.problems()),
        filled.filled(),
        problems,
        seen.error != null ? seen.error : filled.error(),
        hasBacklog);
  }

  /** Tells the check for harm which configurations the objects get. The next pass repeats it. */
  private void recordFilled(SyncContext context, Bridge bridge) {
    Set<ClientSpec> clients = new HashSet<>();
    for (ConfigObject object : seen.objects) {
      try {
        if (bridge.settings().kubernetes().fills(object.application())) {
          clients.add(object.client(bridge.namespace()));
        }
      } catch (MusterException invalid) {
        // The filler reports the object, and leaves it as it is.
      }
    }
    Node stored = context.store().local().tree().find(bridge.path());
    if (stored != null && !clients.equals(FilledObjects.of(stored, bridge.namespace()))) {
      context.commit(bridge, List.of(FilledObjects.put(bridge.path(), clients)));
    }
  }
}
