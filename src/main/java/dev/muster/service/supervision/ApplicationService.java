package dev.muster.service.supervision;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.access.role.Roles;
import dev.muster.access.token.Tokens;
import dev.muster.config.application.process.Processes;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.restart.Restarts;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.config.rollout.ProcessNames;
import dev.muster.service.supervision.traffic.ApplicationTraffic;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.supervision.traffic.Traffic;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists applications, and shows what their processes run. */
@Singleton
public class ApplicationService {
  private final EffectiveConfigs configs;
  private final BlockingQueries queries;
  private final ReplicatedStore store;
  private final Traffic traffic;

  ApplicationService(
      EffectiveConfigs configs, BlockingQueries queries, ReplicatedStore store, Traffic traffic) {
    this.store = store;
    this.traffic = traffic;
    this.configs = configs;
    this.queries = queries;
  }

  public record Application(
      String name,
      String status,
      String loader,
      List<String> profiles,
      List<String> items,
      ProcessCounts counts,
      List<String> rollouts,
      boolean halted,
      List<ApplicationHealth> services) {}

  /** The instances of one service of an application. */
  public record ApplicationHealth(String service, int instances, int serving, int missing) {}

  public record ApplicationList(
      List<Application> applications,
      boolean truncated,
      long revision,
      @Nullable Boolean filtered) {}

  /** An application with its files, and its processes with the worst status first. */
  public record ApplicationDetail(
      String name,
      String status,
      String loader,
      List<String> profiles,
      List<String> items,
      List<String> files,
      List<String> absentFiles,
      ProcessCounts counts,
      List<String> rollouts,
      boolean halted,
      List<ApplicationProcess> processes,
      @Nullable RestartList restarts,
      boolean truncated,
      long revision,
      @Nullable Boolean filtered) {}

  public Uni<Versioned<ApplicationList>> list(Call call, String namespace, ReadOptions options) {
    return poll(
        call,
        namespace,
        options,
        (view, version) ->
            Observation.of(version, () -> view.list(version))
                .withFingerprint(() -> fingerprint(view.list(0))));
  }

  /** An application that the caller may not see is reported as unknown. */
  public Uni<Versioned<ApplicationDetail>> get(
      Call call, String namespace, String name, ReadOptions options) {
    return poll(
        call,
        namespace,
        options,
        (view, version) -> {
          ApplicationDetail found = view.find(name, version);
          return found == null
              ? Observation.absent(() -> unknown(namespace, name))
              : Observation.of(version, () -> found)
                  .withFingerprint(() -> fingerprint(view.find(name, 0)));
        });
  }

  /** Returns the requests of an application, and of the processes that {@link #get} lists. */
  public Uni<Versioned<ApplicationTraffic>> traffic(
      Call call, String namespace, String name, ReadOptions options) {
    Function<State, ApplicationTraffic> reader =
        state -> {
          NamespaceChecks.requireExists(state, namespace);
          var view = new ApplicationView(call, state, namespace, configs, store.clock().millis());
          ApplicationDetail found = view.find(name, state.revision());
          if (found == null) {
            throw unknown(namespace, name);
          }
          List<String> clients =
              found.processes().stream()
                  .map(ApplicationProcess::client)
                  .filter(Objects::nonNull)
                  .distinct()
                  .toList();
          return ApplicationTraffic.of(
              traffic,
              new Traffic.Key(namespace, name),
              clients,
              new ProcessNames(call, state, namespace));
        };
    return call.list(Addresses.configs(NamespaceChecks.requireName(namespace)))
        .run(() -> queries.readOnWorker(call, options, reader));
  }

  /**
   * Returns whether the running processes use the change that a revision has published.
   *
   * @param revision null for all published items that the caller may read
   */
  public Uni<Versioned<Adoption>> adoption(
      Call call, String namespace, @Nullable Long revision, ReadOptions options) {
    Function<State, Adoption> reader =
        state -> {
          NamespaceChecks.requireExists(state, namespace);
          var check = new AdoptionCheck(call, state, namespace, configs);
          return revision == null ? check.ofAllItems() : check.ofChange(revision);
        };
    return call.list(Addresses.configs(NamespaceChecks.requireName(namespace)))
        .run(() -> queries.readOnWorker(call, options, reader));
  }

  static MusterException unknown(String namespace, String name) {
    return new MusterException(
        ErrorCode.UNKNOWN_APPLICATION,
        "No application '%s' was found in namespace '%s'.".formatted(name, namespace));
  }

  /** Keeps a poll waiting through the many writes that do not concern its applications. */
  private static byte[] fingerprint(@Nullable Record value) {
    return Sha256.of(String.valueOf(value).getBytes(UTF_8));
  }

  private <T> Uni<Versioned<T>> poll(
      Call call,
      String namespace,
      ReadOptions options,
      BiFunction<ApplicationView, Long, Observation<T>> observer) {
    Path folder = NamespaceNodes.configs(NamespaceChecks.requireName(namespace));
    List<Path> others =
        List.of(
            NamespaceNodes.path(namespace),
            NamespaceNodes.services(namespace),
            NamespaceNodes.reads(namespace),
            NamespaceNodes.processes(namespace),
            Deliveries.of(namespace),
            Rollouts.path(namespace),
            Restarts.path(namespace),
            Roles.PATH,
            Tokens.PATH);
    StateQuery<T> query =
        new StateQuery<>() {
          @Override
          public @Nullable Observation<T> observeInline(State state) {
            return null;
          }

          @Override
          public Observation<T> observe(State state) {
            NamespaceChecks.requireExists(state, namespace);
            long version =
                Stream.concat(Stream.of(folder), others.stream())
                    .mapToLong(path -> Processes.lastChange(state, path))
                    .reduce(0, Math::max);
            return observer
                .apply(
                    new ApplicationView(call, state, namespace, configs, store.clock().millis()),
                    version)
                .slowIf(true);
          }

          @Override
          public List<WatchPoint> dependencies() {
            return others.stream().map(WatchPoint::subtree).toList();
          }
        };
    return call.list(Addresses.configs(namespace))
        .run(() -> queries.poll(call, options, WatchPoint.subtree(folder), query));
  }
}
