package dev.muster.gitsource.service;

import static dev.muster.concurrent.Blocking.await;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.concurrent.Blocking;
import dev.muster.concurrent.Threads;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.harm.Harm;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.Allowance;
import dev.muster.gitsource.Disclosure;
import dev.muster.gitsource.LabelNamespaces;
import dev.muster.gitsource.PushSignature;
import dev.muster.gitsource.PushVerifier;
import dev.muster.gitsource.ServedCommit;
import dev.muster.gitsource.ServedCommits;
import dev.muster.gitsource.Source;
import dev.muster.gitsource.SourceDryRun;
import dev.muster.gitsource.SourceDryRun.SourcePreview;
import dev.muster.gitsource.SourceProgress;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.gitsource.SourceSettings;
import dev.muster.gitsource.SourceWriter;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Deleted;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.ServiceOperation;
import dev.muster.service.StateWait;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.WriteOptions;
import dev.muster.service.config.VisibleApplications;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Configures, reads and triggers the Git sources of namespaces. */
@Singleton
public class SourceService {
  /** How long a caller waits for the sync that it triggered. Git hosts give up after 10 seconds. */
  public static final int SYNC_WAIT_SECONDS = 8;

  /** The dry runs that one node runs at once. As many more can wait. */
  public static final int DRY_RUNS_MAX = 4;

  private final ReplicatedStore store;
  private final SourceWriter sources;
  private final SourceDryRun dryRun;
  private final BlockingQueries queries;
  private final Executor dryRuns =
      Threads.boundedPool("muster-git-dry-run", DRY_RUNS_MAX, DRY_RUNS_MAX);
  private final ServedCommits commits = new ServedCommits();

  SourceService(
      ReplicatedStore store, SourceWriter sources, SourceDryRun dryRun, BlockingQueries queries) {
    this.dryRun = dryRun;
    this.store = store;
    this.sources = sources;
    this.queries = queries;
  }

  public record SyncTriggered(String namespace, long revision) {}

  /** The body of a push notification, which may be too large to keep in memory. */
  @FunctionalInterface
  public interface PushBody {
    /** Passes the parts of the body to a consumer, in order. Is called on the event loop. */
    Uni<Void> read(Consumer<byte[]> parts);
  }

  public Uni<Versioned<GitSource>> get(
      Call call, String namespace, @Nullable String commit, ReadOptions options) {
    boolean isPublisher = call.isAllowedWithin(Verb.PUBLISH, configs(namespace));
    // The token of an application, which only reads its files, does not learn about the repository.
    return (isPublisher
            ? call.list(configs(namespace))
            : call.perform(Action.READ, configs(namespace)))
        .run(() ->
            queries.readOnWorker(call, options, state -> view(call, state, namespace, commit)));
  }

  /**
   * Stores a source, unless its first sync would do harm. The leader syncs it in the background.
   */
  public Uni<Versioned<GitSource>> put(
      Call call,
      String namespace,
      SourceSettings settings,
      SourceWriter.CredentialUpdate update,
      WriteOptions options) {
    ServiceOperation operation = connect(call, Action.SOURCE_PUT, namespace).auditing(options);
    if (createsNamespaces(namespace, settings)) {
      operation.requiring(Verb.ADMIN, Addresses.NAMESPACES);
    }
    return operation.runBlocking(() -> {
      Set<Harm> allowed = options.allowedIn(store.local());
      State state = await(store.linearizable());
      Allowance allowance =
          SourceDryRun.needsAdmission(state, namespace, settings, allowed)
              ? inDryRun(
                  state, namespace, () -> dryRun.admit(state, namespace, settings, update, allowed))
              : Allowance.NONE;
      var written = await(sources.put(namespace, settings, update, allowance));
      audit(call, Action.SOURCE_PUT, namespace, settings);
      return readLocal(call, latest -> view(call, latest, namespace, null))
          .createdIf(written.created());
    });
  }

  /** Returns whether settings allow label namespaces that the stored ones do not. */
  private boolean createsNamespaces(String namespace, SourceSettings settings) {
    Source stored = Source.find(store.local(), namespace);
    return !settings.labels().isEmpty()
        && (stored == null
            || stored.settings().labels().isEmpty()
            || settings.labelsMax() > stored.settings().labelsMax());
  }

  /** Returns what the first sync with these settings would do, without storing them. */
  public Uni<Versioned<SourcePreview>> preview(
      Call call,
      String namespace,
      SourceSettings settings,
      SourceWriter.CredentialUpdate update,
      WriteOptions options) {
    return connect(call, Action.SOURCE_PREVIEW, namespace)
        .auditing(options)
        .runBlocking(() -> {
          Set<Harm> allowed = options.allowedIn(store.local());
          State state = await(store.linearizable());
          SourcePreview preview =
              inDryRun(
                  state, namespace, () -> dryRun.run(state, namespace, settings, update, allowed));
          audit(call, Action.SOURCE_PREVIEW, namespace, settings);
          return Versioned.at(state.revision(), preview).largeIf(true);
        });
  }

  /** Runs work that fetches a repository. Fails if the namespace is missing or the pool is full. */
  private <T> T inDryRun(State state, String namespace, Supplier<T> work) {
    NamespaceChecks.requireExists(state, namespace);
    try {
      return await(CompletableFuture.supplyAsync(work, dryRuns));
    } catch (RejectedExecutionException _) {
      throw new MusterException(
          ErrorCode.TOO_MANY_TRANSFERS,
          "This node is busy with other dry runs. Retry in a moment.");
    }
  }

  /**
   * A sync publishes, and shows whether a file equals its item, which confirms a guess of a secret.
   */
  private static ServiceOperation connect(Call call, Action action, String namespace) {
    return administer(call, action, namespace)
        .requiring(Verb.PUBLISH, configs(namespace))
        .requiring(Verb.READ, configs(namespace))
        .requiring(Verb.REVEAL, configs(namespace));
  }

  /** Runs only after validation, which rejects a URL with a password. */
  private static void audit(Call call, Action action, String namespace, SourceSettings settings) {
    call.recordAuditDetails(
        action,
        String.join("/", address(namespace).segments()),
        Map.of("url", settings.url(), "ref", settings.ref()));
  }

  public Uni<Versioned<Deleted>> delete(Call call, String namespace, Precondition precondition) {
    return administer(call, Action.SOURCE_DELETE, namespace)
        .submit(
            () -> sources.delete(namespace, precondition),
            revision -> Deleted.at(revision, namespace));
  }

  /**
   * Syncs now. The result is only accepted if the commit waits for a review or a rollout, or if the
   * sync takes too long and goes on in the background. Fails if the commit is not on its way. The
   * allowed harms apply to the changes that wait for them, and to no later commit.
   *
   * @param reapply whether to apply the commit even if it is not new, which reverts drift
   * @param commit the commit whose push decides the result; null for all of the source
   */
  public Uni<Versioned<GitSource>> sync(
      Call call, String namespace, boolean reapply, @Nullable String commit, WriteOptions options) {
    // A sync only does early what the next poll would. Reapplying overrides every team's decisions.
    ServiceOperation operation =
        reapply
            ? call.perform(Action.SOURCE_SYNC, configs(namespace))
            : call.perform(Action.SOURCE_SYNC).requiringWithin(Verb.PUBLISH, configs(namespace));
    return operation
        .auditing(options)
        .runBlocking(() -> {
          Set<Harm> allowed = options.allowedIn(store.local());
          long trigger =
              allowed.isEmpty()
                  ? await(sources.trigger(namespace, reapply))
                  : triggerAllowing(call, allowed, namespace, reapply, commit);
          awaitSync(namespace, trigger);
          Versioned<GitSource> view =
              readLocal(call, state -> syncResult(call, state, namespace, commit));
          return view.acceptedIf(!view.get().state().equals(Phase.SYNCED.text()));
        });
  }

  /**
   * A pipeline names a commit that it has just pushed, which a first sync has to find and refuse.
   */
  private long triggerAllowing(
      Call call, Set<Harm> allowed, String namespace, boolean reapply, @Nullable String commit) {
    if (commit != null && !commit.equals(SourceProgress.NEWEST)) {
      syncNow(namespace);
    }
    BiFunction<State, Source, Allowance> allow =
        (state, source) -> allowance(call, allowed, SourceProgress.of(state, source), commit);
    return await(sources.trigger(namespace, reapply, allow));
  }

  /**
   * Covers the waiting changes that the caller may publish. Fails if it may publish none of them.
   */
  private static Allowance allowance(
      Call call, Set<Harm> allowed, SourceProgress progress, @Nullable String commit) {
    String namespace = progress.source().namespace();
    List<PendingChange> waiting = Allowance.waiting(progress, commit);
    List<PendingChange> own =
        waiting.stream()
            .filter(change ->
                concerned(change)
                    .allMatch(
                        item -> call.isAllowed(Verb.PUBLISH, Addresses.item(namespace, item))))
            .toList();
    if (own.isEmpty()) {
      waiting.stream().flatMap(SourceService::concerned).forEach(call.publishAuthorizer(namespace));
    }
    return Allowance.of(allowed, own);
  }

  /** A harm may also be in an earlier change that is published together with this one. */
  private static Stream<String> concerned(PendingChange change) {
    return Stream.concat(
        change.items().stream(),
        Stream.ofNullable(change.obstacle())
            .flatMap(obstacle -> obstacle.harms().stream())
            .flatMap(harm -> harm.items().stream()));
  }

  private static GitSource syncResult(
      Call call, State state, String namespace, @Nullable String commit) {
    var whole = SourceProgress.of(state, Source.require(state, namespace));
    (commit == null ? whole : whole.ofPush(commit))
        .requireNoFailure(disclosure(call, state, namespace));
    return view(call, state, namespace, commit);
  }

  /** Triggers a sync without waiting for it. If the source has a secret, it must be signed. */
  public Uni<Versioned<SyncTriggered>> notifyPush(
      Call call, String namespace, PushSignature signature, PushBody body) {
    return notification(call, namespace, signature)
        .run(() ->
            verify(namespace, signature, body)
                .chain(() -> Uni.createFrom().completionStage(sources.trigger(namespace, false)))
                .map(at -> Versioned.at(at, new SyncTriggered(namespace, at)).acceptedIf(true)));
  }

  /**
   * Syncs a namespace and the others that follow the same repository, as Config Server's {@code
   * /monitor} covers all labels. Needs a signature, or else the permission to sync the namespace.
   * Succeeds whatever the result of the syncs is.
   */
  public Uni<Versioned<Boolean>> monitor(
      Call call, String namespace, PushSignature signature, PushBody body) {
    return notification(call, namespace, signature)
        .run(() ->
            (signature.isPresent() ? verify(namespace, signature, body) : body.read(ignored -> {}))
                .chain(() -> Workers.blocking(() -> syncRepository(namespace))));
  }

  /** Returns the commit that this node serves for a namespace, or null if it has no source. */
  public @Nullable ServedCommit servedCommit(String namespace) {
    return NamespaceNodes.isName(namespace) ? commits.find(store.local(), namespace) : null;
  }

  /** Returns whether this node has a namespace without a source. */
  public boolean existsWithoutSource(String namespace) {
    State state = store.local();
    return NamespaceNodes.isName(namespace)
        && NamespaceNodes.exists(state, namespace)
        && Source.find(state, namespace) == null;
  }

  private Versioned<Boolean> syncRepository(String namespace) {
    long trigger = await(sources.trigger(namespace, false));
    String url = Source.require(store.local(), namespace).settings().url();
    List<CompletableFuture<Long>> others =
        Source.list(store.local()).stream()
            .filter(source ->
                !source.namespace().equals(namespace) && source.definition().owner().isEmpty())
            .filter(source ->
                source.settings().allRepositories().stream().anyMatch(at -> at.url().equals(url)))
            .map(source -> Blocking.start(() -> syncNow(source.namespace())))
            .toList();
    awaitSync(namespace, trigger);
    others.forEach(Blocking::await);
    return Versioned.at(trigger, true);
  }

  private static ServiceOperation administer(Call call, Action action, String namespace) {
    return call.withAuditSubject(address(namespace))
        .perform(action, Addresses.namespace(namespace));
  }

  /** A signature takes the place of the permission, so the work must {@link #verify} it. */
  private static ServiceOperation notification(
      Call call, String namespace, PushSignature signature) {
    call.withAuditSubject(address(namespace));
    return signature.isPresent()
        ? call.perform(Action.SOURCE_SYNC)
        : call.perform(Action.SOURCE_SYNC, configs(namespace));
  }

  /**
   * Fails unless a notification is signed with the source's secret or, if there is none, is not
   * signed. The body is read in any case, so an anonymous caller cannot tell that a source exists.
   */
  private Uni<Void> verify(String namespace, PushSignature signature, PushBody body) {
    Uni<String> secret =
        Uni.createFrom()
            .completionStage(store::linearizable)
            .flatMap(state -> Workers.offload(() -> sources.webhookSecret(state, namespace)));
    return Workers.resumeOnEventLoop(secret)
        .map(text -> new PushVerifier(signature, text))
        .call(verifier -> body.read(verifier::update))
        .invoke(verifier -> {
          if (!verifier.finish()) {
            throw new MusterException(
                ErrorCode.INVALID_SIGNATURE,
                "The request is not signed with the 'webhookSecret' of a Git source.");
          }
        })
        .replaceWithVoid();
  }

  /** Triggers a sync, waits for it, and returns the trigger's revision. */
  private long syncNow(String namespace) {
    long trigger = await(sources.trigger(namespace, false));
    awaitSync(namespace, trigger);
    return trigger;
  }

  /** Waits for the sync of a source, and for those of its labels that it has triggered. */
  private void awaitSync(String namespace, long trigger) {
    StateWait.until(
        store,
        NamespaceNodes.SOURCES,
        Duration.ofSeconds(SYNC_WAIT_SECONDS),
        state -> {
          Source source = Source.find(state, namespace);
          // A later trigger, such as the webhook of the same push, would hide the result.
          return source == null
              || (source.status().handledTrigger() >= trigger
                  && !source.isTriggered()
                  && LabelNamespaces.find(state, namespace).values().stream()
                      .noneMatch(Source::isTriggered));
        });
  }

  private Versioned<GitSource> readLocal(Call call, Function<State, GitSource> reader) {
    return await(queries.readOnWorker(call, ReadOptions.LOCAL, reader));
  }

  private static GitSource view(Call call, State state, String namespace, @Nullable String commit) {
    NamespaceChecks.requireExists(state, namespace);
    return GitSource.of(
        state, Source.require(state, namespace), disclosure(call, state, namespace), commit);
  }

  private static Disclosure disclosure(Call call, State state, String namespace) {
    var visible = new VisibleApplications(call, state, namespace);
    return new Disclosure(
        namespace,
        !VisibleApplications.isLimited(call, namespace),
        visible::includesItem,
        visible::includesCredentials,
        visible::redact);
  }

  private static Address configs(String namespace) {
    return Addresses.configs(NamespaceChecks.requireName(namespace));
  }

  private static Address address(String namespace) {
    return Addresses.namespace(NamespaceChecks.requireName(namespace), "source");
  }
}
