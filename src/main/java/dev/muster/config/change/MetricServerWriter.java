package dev.muster.config.change;

import dev.muster.config.JsonRecords;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.MetricServer;
import dev.muster.config.secret.Credentials;
import dev.muster.config.write.PlanWriter;
import dev.muster.config.write.PlannedWrite;
import dev.muster.config.write.Preconditions;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.ReplicatedStore;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.pcollections.TreePMap;

/** Stores and removes a namespace's {@link MetricServer}. */
@Singleton
public class MetricServerWriter {
  private final ReplicatedStore store;
  private final Credentials credentials;

  public MetricServerWriter(ReplicatedStore store, Credentials credentials) {
    this.store = store;
    this.credentials = credentials;
  }

  /**
   * Replaces the settings.
   *
   * @param settings returns them, given the encrypted credential
   */
  public CompletableFuture<WriteResult> put(
      String namespace, String credential, Function<String, MetricServer> settings) {
    return PlanWriter.runOnWorker(
        store,
        PlanWriter.ATTEMPTS_MAX,
        state -> {
          Preconditions.requireNamespace(state, namespace);
          Path path = MetricServer.path(namespace);
          List<Guard> guards = new ArrayList<>(List.of(ChangeRule.unchanged(state, namespace)));
          List<Change> changes = new ArrayList<>();
          String encrypted =
              credential.isEmpty()
                  ? ""
                  : credentials.encrypt(
                      state, namespace, MetricServer.CREDENTIAL, credential, guards, changes);
          changes.add(new Change.Ensure(path.parent(), NodeLifetime.persistent()));
          changes.add(
              new Change.Put(
                  path, JsonRecords.encode(settings.apply(encrypted)), TreePMap.empty()));
          return PlannedWrite.put(guards, changes, WriteResult.Effect.REPLACED);
        });
  }

  public CompletableFuture<WriteResult> delete(String namespace) {
    return PlanWriter.run(
        store,
        state -> {
          if (MetricServer.find(state, namespace) == null) {
            throw notSet(namespace).toException();
          }
          return PlannedWrite.deletion(
              List.of(), List.of(new Change.Delete(MetricServer.path(namespace))));
        });
  }

  public static Rejected notSet(String namespace) {
    return new Rejected(
        ErrorCode.NOT_FOUND, "Namespace '" + namespace + "' has no connection to Prometheus.");
  }
}
