package dev.muster.service.supervision;

import static dev.muster.concurrent.Blocking.await;
import static dev.muster.concurrent.Blocking.computeOnWorker;
import static dev.muster.concurrent.Blocking.runOnWorker;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.config.application.Application;
import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Consent;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.RestartWriter;
import dev.muster.config.restart.Restarts;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.config.VisibleApplications;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Takes the processes' consent to restarts, and lets operators see, pause and continue them. */
@Singleton
public class RestartService {
  private final ReplicatedStore store;
  private final BlockingQueries queries;
  private final RestartWriter writer;

  RestartService(ReplicatedStore store, BlockingQueries queries) {
    this.store = store;
    this.queries = queries;
    this.writer = new RestartWriter(store);
  }

  public record RestartDecision(boolean restart, @Nullable Boolean quiet) {}

  /**
   * Whether an operator's command had an effect, and whether the namespace is now paused.
   *
   * @param why null unless continuing an application had no effect
   */
  public record RestartsChanged(boolean changed, boolean paused, @Nullable String why) {}

  /**
   * Stores a process's consent, and returns whether it should restart. In a missing namespace the
   * answer is no, because clients take a 404 for a server that does not support restarts.
   */
  public Uni<Versioned<RestartDecision>> consent(
      Call call, String namespace, String application, String client, Consent consent) {
    return call.perform(
            Action.RESTART_CONSENT,
            Addresses.service(NamespaceChecks.requireName(namespace), application))
        .submit(
            () -> writer.consent(namespace, application, client, consent),
            restart -> {
              State state = store.local();
              boolean isQuiet =
                  !restart && new Restarts(state, namespace).isQuiet(application, client);
              return Versioned.at(
                  state.revision(), new RestartDecision(restart, isQuiet ? true : null));
            });
  }

  public Uni<Versioned<RestartList>> list(Call call, String namespace, ReadOptions options) {
    Address configs = Addresses.configs(NamespaceChecks.requireName(namespace));
    Function<State, RestartList> reader =
        state -> {
          NamespaceChecks.requireExists(state, namespace);
          var restarts = new Restarts(state, namespace);
          return RestartList.of(
              restarts,
              restarts.records(),
              new VisibleApplications(call, state, namespace),
              call.visibility(configs).flag());
        };
    return call.list(configs).run(() -> queries.readOnWorker(call, options, reader));
  }

  /** Pauses all of a namespace's restarts. */
  public Uni<Versioned<RestartsChanged>> pause(Call call, String namespace) {
    return call.perform(
            Action.RESTART_PAUSE, Addresses.configs(NamespaceChecks.requireName(namespace)))
        .runBlocking(() -> {
          NamespaceChecks.requireExists(await(store.linearizable()), namespace);
          return result(namespace, await(writer.pause(namespace)), null);
        });
  }

  /** Ends a namespace's pause. Applications whose restarts have stopped stay stopped. */
  public Uni<Versioned<RestartsChanged>> resume(Call call, String namespace) {
    return call.perform(
            Action.RESTART_CONTINUE, Addresses.configs(NamespaceChecks.requireName(namespace)))
        .runBlocking(() -> {
          NamespaceChecks.requireExists(await(store.linearizable()), namespace);
          return result(namespace, await(writer.resume(namespace)), null);
        });
  }

  /** Takes an application as it is and confirms its changes, or says why that would not help. */
  public Uni<Versioned<RestartsChanged>> resume(Call call, String namespace, String application) {
    return call.perform(Action.RESTART_CONTINUE)
        .requiringWithin(Verb.PUBLISH, Addresses.configs(NamespaceChecks.requireName(namespace)))
        .runBlocking(() -> {
          State state = await(store.linearizable());
          NamespaceChecks.requireExists(state, namespace);
          runOnWorker(() -> requireOwner(call, state, namespace, application));
          if (await(writer.resume(namespace, application))) {
            return result(namespace, true, null);
          }
          String why =
              computeOnWorker(() -> whyNotContinued(call, store.local(), namespace, application));
          return result(namespace, false, why);
        });
  }

  private static String whyNotContinued(Call call, State state, String namespace, String name) {
    var visible = new VisibleApplications(call, state, namespace);
    return new Restarts(state, namespace)
        .records(name).stream()
            .map(RestartRecord::progress)
            .filter(each -> each.stage() != RestartRecord.Stage.IDLE)
            .map(each -> each.reason().isEmpty() ? ReasonKind.RESTARTS_SOON.of() : each.reason())
            .map(visible::describe)
            .findFirst()
            .orElse("No process that has opted in needs a restart.");
  }

  /**
   * Requires the right to publish all of an application's own items, since the command covers all
   * of its profiles. The denial is the same for another team's application and for an unknown one.
   */
  private static void requireOwner(Call call, State state, String namespace, String name) {
    Application application = ApplicationIndex.of(state, namespace).find(name);
    List<String> items = application == null ? List.of() : application.items();
    if (items.isEmpty()
        || !items.stream()
            .allMatch(item -> call.isAllowed(Verb.PUBLISH, Addresses.item(namespace, item)))) {
      call.require(Verb.PUBLISH, Addresses.configs(namespace));
    }
    if (application == null && new Restarts(state, namespace).records(name).isEmpty()) {
      throw ApplicationService.unknown(namespace, name);
    }
  }

  private Versioned<RestartsChanged> result(
      String namespace, boolean changed, @Nullable String why) {
    State state = store.local();
    boolean isPaused = new Restarts(state, namespace).paused() != null;
    return Versioned.at(state.revision(), new RestartsChanged(changed, isPaused, why));
  }
}
