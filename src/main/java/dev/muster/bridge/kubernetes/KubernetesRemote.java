package dev.muster.bridge.kubernetes;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.KubernetesSettings;
import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemotePlatform;
import dev.muster.bridge.engine.SyncContext;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteServer;
import dev.muster.store.memory.FetchMemory;
import dev.muster.store.memory.Heap;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bridge's client for one Kubernetes namespace. If only the pods, ConfigMaps or Secrets cannot be
 * read, the bridge fails but keeps importing.
 */
final class KubernetesRemote implements RemotePlatform {
  private final Informer<Listing> slices;
  private final Informer<Pod> pods;
  private final List<Informer<ConfigObject>> configObjects = new ArrayList<>();
  private final PodRegistrations registrations;
  private final ConfigFiller filler;

  /** Covers the pods and objects. The engine accounts for the slices, as part of the listing. */
  private final FetchMemory.Retention retained = Heap.FETCHES.retention();

  private volatile boolean isWatching;
  private Seen seen = new Seen(null, List.of(), null);

  /**
   * What the latest listing has read besides the slices.
   *
   * @param pods null if they could not be read
   * @param error why the pods or some objects could not be read, or null
   */
  private record Seen(
      @Nullable List<Pod> pods, List<ConfigObject> objects, @Nullable String error) {}

  KubernetesRemote(
      Supplier<RemoteServer> server, BridgeSettings settings, EffectiveConfigs configs) {
    String namespace = RemoteServer.encode("/namespaces/%s", settings.remoteNamespace());
    String core = "/api/v1" + namespace;
    KubernetesSettings options = settings.kubernetes();
    String selector =
        EndpointSlices.SERVICE_LABEL
            + (options.labelSelector().isBlank() ? "" : "," + options.labelSelector());
    slices =
        new Informer<>(
            server,
            "/apis/discovery.k8s.io/v1" + namespace + "/endpointslices",
            selector,
            EndpointSlices::read,
            listing -> 0); // Reading charges it.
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
    filler = new ConfigFiller(server, core, configs);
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
    return Stream.concat(Stream.of(slices, pods), configObjects.stream());
  }

  @Override
  public Listing list() {
    Listing listing = EndpointSlices.join(slices.current());
    List<Pod> currentPods = null;
    List<ConfigObject> objects = new ArrayList<>();
    String error = null;
    try {
      currentPods = pods.current();
      configObjects.forEach(informer -> objects.addAll(informer.current()));
    } catch (RemoteException failure) {
      if (!isWatching) {
        throw failure; // A preview has no other way to report it.
      }
      error = failure.getMessage();
    }
    if (isWatching) {
      long podBytes =
          currentPods == null ? 0 : currentPods.stream().mapToLong(Pod::heapBytes).sum();
      retained.resize(podBytes + objects.stream().mapToLong(ConfigObject::heapBytes).sum());
    }
    seen = new Seen(currentPods, objects, error);
    return listing;
  }

  @Override
  public Reconciled reconcile(SyncContext context, Bridge bridge, Listing listing) {
    if (seen.pods == null) {
      return new Reconciled(listing, 0, List.of(), seen.error, false);
    }
    PodRegistrations.Outcome bound =
        registrations.update(context, bridge, seen.pods, listing.instances());
    // A pod shows that it is terminating before the controller updates its slices.
    Set<String> terminating =
        seen.pods.stream().filter(Pod::isTerminating).map(Pod::uid).collect(Collectors.toSet());
    List<RemoteInstance> imports =
        listing.instances().stream()
            .filter(each -> !terminating.contains(each.handle()))
            .filter(each -> !bound.registered().contains(List.of(each.service(), each.handle())))
            .toList();
    ConfigFiller.Outcome filled = filler.update(context, bridge, seen.objects);
    return new Reconciled(
        new Listing(imports, listing.problems()),
        filled.filled(),
        filled.problems(),
        seen.error != null ? seen.error : filled.error(),
        !bound.isComplete());
  }
}
