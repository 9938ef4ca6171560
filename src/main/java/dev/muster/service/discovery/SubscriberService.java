package dev.muster.service.discovery;

import static dev.muster.concurrent.Blocking.await;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.config.denial.ProcessOwnership;
import dev.muster.service.config.rollout.ProcessNames;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.subscription.ClientIdentity;
import dev.muster.subscription.ClusterSubscriptions;
import dev.muster.subscription.SubscriberStatus;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** Lists a service's subscribers on all nodes, and records the revisions that they confirm. */
@Singleton
public class SubscriberService {
  private final ReplicatedStore store;
  private final ClusterSubscriptions cluster;
  private final ProcessOwnership ownership;

  SubscriberService(
      ReplicatedStore store, ClusterSubscriptions cluster, ProcessOwnership ownership) {
    this.store = store;
    this.cluster = cluster;
    this.ownership = ownership;
  }

  public record Subscriber(
      @Nullable String client,
      @Nullable String instance,
      @Schema(enumeration = {"poll", "stream", "read"}) String kind,
      String address,
      String userAgent,
      String query,
      String node,
      @Nullable Long confirmed,
      @Nullable Long told,
      boolean connected,
      long heardSecondsAgo) {
    /** Describes subscribers, on a worker unless there are none. */
    static Uni<List<Subscriber>> allOf(
        Call call, State state, String namespace, List<SubscriberStatus> all) {
      if (all.isEmpty()) {
        return Uni.createFrom().item(List.of());
      }
      return Workers.offload(() -> {
        var names = new ProcessNames(call, state, namespace);
        return all.stream().map(each -> of(each, names)).toList();
      });
    }

    private static Subscriber of(SubscriberStatus status, ProcessNames names) {
      ClientIdentity client = status.identity();
      return new Subscriber(
          client.client(),
          names.instanceOf(client.client()),
          status.kind().text(),
          client.address(),
          client.agent(),
          status.query(),
          status.node(),
          status.confirmed() < 0 ? null : status.confirmed(),
          status.sent() < 0 ? null : status.sent(),
          status.connected(),
          status.idleMillis() / 1_000);
    }
  }

  public record SubscriberList(
      String service,
      List<Subscriber> subscribers,
      long total,
      long notKept,
      List<String> silentNodes) {}

  public record Confirmed(String client, long confirmed) {}

  public record Unsubscribed(String client, List<String> silentNodes) {}

  public Uni<Versioned<SubscriberList>> list(Call call, ServiceKey key, int limit) {
    return call.perform(Action.READ, key.address())
        .runBlocking(() -> {
          var found = await(cluster.subscribers(path(key), limit));
          State state = store.local();
          return Versioned.at(
              state.revision(),
              new SubscriberList(
                  key.name(),
                  await(
                      Subscriber.allOf(call, state, key.namespace(), found.entries())
                          .subscribeAsCompletionStage()),
                  found.total(),
                  found.untracked(),
                  List.copyOf(found.silentNodes())));
        });
  }

  /** Records that a client has applied a revision to all its views of the service. */
  public Uni<Versioned<Confirmed>> confirm(
      Call call, ServiceKey key, String client, long revision) {
    checkName(client);
    if (revision < 0) {
      throw MusterException.invalidField("revision", "must be a non-negative integer");
    }
    return call.perform(Action.SUBSCRIBER_PUT, key.address())
        .submit(
            () -> {
              ownership.require(call, key.namespace(), client);
              return cluster.confirm(path(key), client, revision);
            },
            outcome -> confirmed(client, revision, outcome));
  }

  /** Records that a client no longer calls the service, so that no drain waits for it. */
  public Uni<Versioned<Unsubscribed>> unsubscribe(Call call, ServiceKey key, String client) {
    checkName(client);
    return call.perform(Action.SUBSCRIBER_DELETE, key.address())
        .submit(
            () -> {
              ownership.require(call, key.namespace(), client);
              return cluster.unsubscribe(path(key), client);
            },
            silent ->
                Versioned.at(
                    store.local().revision(), new Unsubscribed(client, List.copyOf(silent))));
  }

  private static void checkName(String client) {
    if (!ClientIdentity.isName(client)) {
      throw new MusterException(
              ErrorCode.INVALID_NAME, "A client name must be " + ClientIdentity.NAME_RULE + ".")
          .with("field", "client");
    }
  }

  private Versioned<Confirmed> confirmed(
      String client, long revision, ClusterSubscriptions.Confirmation outcome) {
    long latest = store.local().revision();
    return switch (outcome) {
      case CONFIRMED -> Versioned.at(latest, new Confirmed(client, revision));
      case FUTURE_REVISION ->
          throw MusterException.invalidField(
              "revision", "must be a revision that the client received. The latest is " + latest);
      case INCONCLUSIVE ->
          throw new UnavailableException(
              UnavailableException.Outcome.UNKNOWN,
              "Client '%s' was not found, but some nodes did not respond in time. Try again."
                  .formatted(client));
      case UNKNOWN_CLIENT ->
          throw new MusterException(
              ErrorCode.UNKNOWN_SUBSCRIBER,
              "Client '%s' is not subscribed. Send Muster-Client when opening the stream."
                  .formatted(client));
    };
  }

  private Path path(ServiceKey key) {
    NamespaceChecks.requireExists(store.local(), key.namespace());
    return key.path();
  }
}
