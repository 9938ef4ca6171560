package dev.muster.service.config.rollout;

import dev.muster.access.permission.Address;
import dev.muster.config.JsonRecords;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.ConfigWrites;
import dev.muster.config.change.PlannedWrite;
import dev.muster.config.change.Preconditions;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.MetricServer;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.secret.Credentials;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.outbound.CaCertificates;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Deleted;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.config.WriteResults;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Stores a namespace's connection to Prometheus. */
@Singleton
public class PrometheusService {
  private static final int TIMEOUT_SECONDS_MAX = 60;

  private final ReplicatedStore store;
  private final BlockingQueries queries;
  private final Credentials credentials;

  PrometheusService(ReplicatedStore store, BlockingQueries queries, Credentials credentials) {
    this.store = store;
    this.queries = queries;
    this.credentials = credentials;
  }

  @Schema(requiredProperties = "url")
  public record PrometheusBody(
      @Nullable String url,
      @Nullable String credential,
      @Nullable String tenant,
      @Nullable String caCertificate,
      @Nullable Integer timeoutSeconds) {}

  public record PrometheusConnection(
      String url, boolean hasCredential, String tenant, String caCertificate, int timeoutSeconds) {}

  public Uni<Versioned<PrometheusConnection>> get(
      Call call, String namespace, ReadOptions options) {
    return call.perform(Action.READ, address(namespace))
        .run(
            () ->
                queries.read(
                    call,
                    options,
                    state -> {
                      MetricServer server = MetricServer.find(state, namespace);
                      if (server == null) {
                        throw WriteResults.error(notSet(namespace));
                      }
                      return new PrometheusConnection(
                          server.url(),
                          !server.credential().isEmpty(),
                          server.tenant(),
                          server.caCertificate(),
                          server.timeoutSeconds());
                    }));
  }

  /** Replaces all settings. The credential is not kept, so that it cannot be sent to a new URL. */
  public Uni<Versioned<PrometheusConnection>> put(
      Call call, String namespace, PrometheusBody body) {
    String credential = header("credential", body.credential);
    String pem = Objects.requireNonNullElse(body.caCertificate, "");
    var shown =
        new PrometheusConnection(
            PlannedRollout.parse(
                "url", () -> MetricCheck.checkUrl(Objects.requireNonNullElse(body.url, ""))),
            !credential.isEmpty(),
            header("tenant", body.tenant),
            PlannedRollout.parse("caCertificate", () -> checkCertificates(pem)),
            Objects.requireNonNullElse(body.timeoutSeconds, MetricServer.TIMEOUT_SECONDS_DEFAULT));
    if (shown.timeoutSeconds < 1 || shown.timeoutSeconds > TIMEOUT_SECONDS_MAX) {
      throw MusterException.invalidField(
          "timeoutSeconds", "must be between 1 and " + TIMEOUT_SECONDS_MAX);
    }
    return call.perform(Action.PROMETHEUS_PUT, address(namespace))
        .submit(
            () ->
                ConfigWrites.runOnWorker(
                    store,
                    ConfigWrites.ATTEMPTS_MAX,
                    state -> plan(state, namespace, shown, credential)),
            result -> Versioned.at(WriteResults.written(result).revision(), shown));
  }

  private PlannedWrite plan(
      State state, String namespace, PrometheusConnection settings, String credential) {
    Preconditions.requireNamespace(state, namespace);
    RolloutChecks.requireRetests(state, "A connection to Prometheus");
    Path path = MetricServer.path(namespace);
    List<Guard> guards = new ArrayList<>(List.of(ChangeRule.unchanged(state, namespace)));
    List<Change> changes = new ArrayList<>();
    String encrypted =
        credential.isEmpty()
            ? ""
            : credentials.encrypt(
                state, namespace, MetricServer.CREDENTIAL, credential, guards, changes);
    var server =
        new MetricServer(
            settings.url,
            encrypted,
            settings.tenant,
            settings.caCertificate,
            settings.timeoutSeconds);
    changes.add(new Change.Ensure(path.parent(), NodeLifetime.persistent()));
    changes.add(new Change.Put(path, JsonRecords.encode(server), TreePMap.empty()));
    return PlannedWrite.put(guards, changes, WriteResult.Effect.REPLACED);
  }

  public Uni<Versioned<Deleted>> delete(Call call, String namespace) {
    Function<State, PlannedWrite> planner =
        state -> {
          if (MetricServer.find(state, namespace) == null) {
            throw notSet(namespace).toException();
          }
          return PlannedWrite.deletion(
              List.of(), List.of(new Change.Delete(MetricServer.path(namespace))));
        };
    return call.perform(Action.PROMETHEUS_DELETE, address(namespace))
        .submit(
            () -> ConfigWrites.run(store, planner),
            result -> WriteResults.deleted(result, namespace));
  }

  private static String header(String field, @Nullable String value) {
    if (value != null && !value.matches("[ -~]{0,8192}")) {
      throw MusterException.invalidField(
          field, "must be one line of at most 8192 ASCII characters");
    }
    return Objects.requireNonNullElse(value, "");
  }

  private static String checkCertificates(String pem) {
    if (!pem.isEmpty()) {
      CaCertificates.check(pem);
    }
    return pem;
  }

  private static Address address(String namespace) {
    return Addresses.namespace(NamespaceChecks.requireName(namespace));
  }

  private static Rejected notSet(String namespace) {
    return new Rejected(
        ErrorCode.NOT_FOUND, "Namespace '" + namespace + "' has no connection to Prometheus.");
  }
}
