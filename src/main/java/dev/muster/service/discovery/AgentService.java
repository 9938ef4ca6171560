package dev.muster.service.discovery;

import dev.muster.access.Verb;
import dev.muster.discovery.Discovery;
import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.Registration;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.WatchPoint;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves protocols whose clients address instances by host and id, without naming the service. */
@Singleton
public class AgentService {
  private final Discovery discovery;
  private final BlockingQueries queries;

  AgentService(Discovery discovery, BlockingQueries queries) {
    this.discovery = discovery;
    this.queries = queries;
  }

  /** Reads or watches the services that the caller may read. The others are left out. */
  public <T> Uni<Versioned<T>> browse(
      Call call,
      String namespace,
      ReadOptions options,
      Function<NamespaceView, Observation<T>> render) {
    return call.perform(Action.BROWSE, Addresses.services(namespace))
        .run(() -> poll(call, namespace, Set.of(Verb.READ), options, render));
  }

  /**
   * Searches the services that the caller may read or register in, to find the target of a write.
   * Like the heartbeats that need it, this is not rate-limited.
   */
  public <T> Uni<Versioned<T>> locate(
      Call call, String namespace, ReadOptions options, Function<NamespaceView, T> search) {
    return call.perform(Action.INSTANCE_PUT)
        .requiring(null, Addresses.services(namespace))
        .run(
            () ->
                poll(
                    call,
                    namespace,
                    Set.of(Verb.READ, Verb.REGISTER),
                    options,
                    view ->
                        Observation.of(view.version(), () -> search.apply(view))
                            .slowIf(view.isLarge())));
  }

  /** Creates or changes a registration as {@link Discovery#upsert} does. */
  public Uni<Versioned<InstanceKey>> upsert(
      Call call, InstanceKey key, Function<@Nullable Registration, Registration> update) {
    return call.perform(Action.INSTANCE_PUT, ServiceKey.addressOf(key))
        .submit(
            () -> discovery.upsert(key, update),
            done -> Versioned.at(done.revision(), key).createdIf(done.created()));
  }

  private <T> Uni<Versioned<T>> poll(
      Call call,
      String namespace,
      Set<Verb> verbs,
      ReadOptions options,
      Function<NamespaceView, Observation<T>> render) {
    return queries.poll(
        call,
        options,
        WatchPoint.subtree(InstanceKey.namespacePath(namespace)),
        state -> {
          NamespaceChecks.requireExists(state, namespace);
          return render.apply(new NamespaceView(state, namespace, call, verbs));
        });
  }
}
