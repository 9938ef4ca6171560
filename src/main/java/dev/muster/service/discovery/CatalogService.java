package dev.muster.service.discovery;

import dev.muster.access.permission.Address;
import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Listing;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.ReaderTracker;
import dev.muster.service.Versioned;
import dev.muster.service.Visibility;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ChangeStream;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.Read;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.StreamEvent;
import dev.muster.service.watch.Watch;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.watch.Scope;
import dev.muster.subscription.Subscription;
import dev.muster.subscription.SubscriptionRegistry;
import dev.muster.subscription.WatchKind;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Collections;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and watches services and instances. After each change, the adapter's {@code render}
 * function receives a {@link CatalogView}, so that polls can share one encoding.
 */
@Singleton
public class CatalogService {
  private final ReplicatedStore store;
  private final BlockingQueries queries;
  private final SubscriptionRegistry subscribers;
  private final ReaderTracker readers;
  private final InstanceMasking masking;

  CatalogService(
      ReplicatedStore store,
      BlockingQueries queries,
      SubscriptionRegistry subscribers,
      ReaderTracker readers,
      InstanceMasking masking) {
    this.store = store;
    this.queries = queries;
    this.subscribers = subscribers;
    this.readers = readers;
    this.masking = masking;
  }

  /**
   * An instance as it was registered: with its health checks, and without weight rules applied.
   *
   * @param json the stored registration, masked for the caller
   * @param callerSpecific whether other callers may get different JSON for the same version
   */
  public record RegisteredInstance(InstanceView view, Bytes json, boolean callerSpecific) {}

  /** Lists the services that the caller may read, in one namespace or in all. */
  public <T> Read<T> list(@Nullable String namespace, Function<ServiceSet, Observation<T>> render) {
    return services(namespace, null, false, render);
  }

  /**
   * Reads all services, or narrows them to a namespace or to one service in it. Fails unless the
   * caller may read them all, because other products' clients drop what a list lacks.
   */
  public <T> Uni<Versioned<T>> services(
      Call call,
      @Nullable String namespace,
      @Nullable String service,
      ReadOptions options,
      Function<ServiceSet, Observation<T>> render) {
    return services(namespace, service, true, render).run(call, options);
  }

  private <T> Read<T> services(
      @Nullable String namespace,
      @Nullable String service,
      boolean isComplete,
      Function<ServiceSet, Observation<T>> render) {
    Path path;
    Address address;
    if (namespace == null) {
      if (service != null) {
        throw MusterException.invalidParameter("service", "requires 'namespace'");
      }
      path = InstanceKey.SERVICES;
      address = Addresses.NAMESPACES;
    } else if (service == null) {
      path = InstanceKey.namespacePath(namespace);
      address = Addresses.services(namespace);
    } else {
      path = InstanceKey.servicePath(namespace, service);
      address = Addresses.service(namespace, service);
    }
    BiFunction<Call, ReadOptions, Listing> listing =
        (call, options) -> new Listing(call, address, isComplete || options.linearizable());
    return new Read<>(
        queries,
        listing.andThen(Listing::start),
        (call, options) -> {
          StateQuery<T> query =
              state -> {
                if (namespace != null) {
                  NamespaceChecks.requireExists(state, namespace);
                }
                Visibility visibility = listing.apply(call, options).visibility();
                return render.apply(new ServiceSet(state, path, store::events, visibility));
              };
          return new Watch<>(call, options, WatchPoint.subtree(path), Subscription.NONE, query);
        });
  }

  /** Streams the creation and deletion of services. */
  public Uni<Versioned<ChangeStream>> watchServices(
      Call call, String namespace, ReadOptions options, long after) {
    var point = new WatchPoint(Scope.CHILDREN, InstanceKey.namespacePath(namespace));
    var listing = new Listing(call, Addresses.services(namespace), options.linearizable());
    return listing
        .start()
        .run(() -> {
          Predicate<String> visible =
              listing.eventFilter(name -> Addresses.service(namespace, name));
          return new ChangeStream(queries, call, point, event -> serviceEvent(event, visible))
              .open(options, after, state -> NamespaceChecks.requireExists(state, namespace));
        });
  }

  /**
   * Reads a service's instances. An unknown service is empty, because a consumer may start before
   * its provider.
   *
   * @param view distinguishes a subscriber's queries of this service; null for a read that confirms
   *     nothing
   */
  public <T> Uni<Versioned<T>> instances(
      Call call,
      ServiceKey key,
      ReadOptions options,
      @Nullable String view,
      Function<ServiceView, Observation<T>> render) {
    Read<T> read = instances(key, (_, _) -> view, render);
    return read.operation()
        .apply(call, options)
        .run(() -> {
          Supplier<Uni<Versioned<T>>> poll = () -> queries.poll(read.watch().apply(call, options));
          boolean waits = !options.timeout().isZero();
          return view == null
              ? readers.trackInstances(call, key.path().toString(), waits, poll)
              : poll.get();
        });
  }

  /** Like the method above, for a read that any caller can run. */
  public <T> Read<T> instances(
      ServiceKey key,
      BiFunction<Call, ReadOptions, @Nullable String> view,
      Function<ServiceView, Observation<T>> render) {
    WatchPoint point = WatchPoint.subtree(key.path());
    Address address = key.address();
    StateQuery<T> query =
        state -> {
          NamespaceChecks.requireExists(state, key.namespace());
          return render.apply(ServiceView.at(state, key.namespace(), key.name()));
        };
    return new Read<>(
        queries,
        (call, options) -> call.perform(Action.READ, address),
        (call, options) -> {
          Subscription subscription = track(call, point.path(), options, view.apply(call, options));
          return new Watch<>(call, options, point, subscription, query);
        });
  }

  private Subscription track(Call call, Path path, ReadOptions options, @Nullable String view) {
    Long known = options.known().isEmpty() ? null : Collections.min(options.known());
    return view == null
        ? Subscription.NONE
        : subscribers.watchService(path, call.client(), WatchKind.POLL, view, known);
  }

  /** Streams changes to a tracked subscriber. An instance that stops matching counts as deleted. */
  public Uni<Versioned<ChangeStream>> watchInstances(
      Call call,
      ServiceKey key,
      Selection selection,
      ReadOptions options,
      long after,
      String view,
      Function<InstanceView, Object> render) {
    var point = new WatchPoint(Scope.CHILDREN, key.path());
    var events = new InstanceEvents(store, key.path(), selection, render);
    var stream = new ChangeStream(queries, call, point, events::describe);
    Long known = after < 0 ? null : after;
    return call.perform(Action.READ, key.address())
        .run(() ->
            stream
                .trackedBy(
                    subscribers.watchService(
                        point.path(), call.client(), WatchKind.STREAM, view, known))
                .open(
                    options,
                    after,
                    state -> {
                      NamespaceChecks.requireExists(state, key.namespace());
                      events.start(state, after);
                    }));
  }

  public Uni<Versioned<RegisteredInstance>> instance(
      Call call, InstanceKey key, ReadOptions options) {
    Path path = key.path();
    StateQuery<RegisteredInstance> query =
        state -> {
          NamespaceChecks.requireExists(state, key.namespace());
          Node node = state.tree().find(path);
          if (node == null) {
            return Observation.absent(() -> unknownInstance(key));
          }
          return Observation.of(
                  node.stat().modifiedRevision(),
                  () -> {
                    call.reauthorize(); // Masking must use the permissions as they are after a
                    // wait.
                    return new RegisteredInstance(
                        InstanceView.asRegistered(
                            state,
                            ServiceSettings.of(state.tree().find(key.servicePath())),
                            key.id(),
                            node),
                        masking.visibleData(call, state, path, node),
                        InstanceMasking.applies(path, node));
                  })
              .slowIf(InstanceMasking.isSlow(path, node));
        };
    return call.perform(Action.READ, ServiceKey.addressOf(key))
        .run(() -> queries.poll(call, options, WatchPoint.node(path), query));
  }

  static MusterException unknownInstance(InstanceKey key) {
    return new MusterException(
        ErrorCode.UNKNOWN_INSTANCE,
        "Service '" + key.service() + "' has no instance '" + key.id() + "'.");
  }

  private static @Nullable StreamEvent serviceEvent(Event event, Predicate<String> visible) {
    boolean created = event.type() == Event.Type.CREATED;
    if (event.path().depth() != InstanceKey.SERVICE_DEPTH
        || (!created && event.type() != Event.Type.DELETED)
        || !visible.test(event.path().name())) {
      return null;
    }
    return new StreamEvent(
        created ? "created" : "deleted",
        Map.of("name", event.path().name(), "revision", event.revision()));
  }
}
