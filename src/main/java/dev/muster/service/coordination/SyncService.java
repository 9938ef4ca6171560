package dev.muster.service.coordination;

import static dev.muster.service.coordination.CoordinationCalls.address;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.sync.Claims;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.coordination.sync.SyncKind;
import dev.muster.coordination.sync.SyncSettings;
import dev.muster.coordination.sync.Synchronizer;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Seconds;
import dev.muster.service.Versioned;
import dev.muster.service.coordination.SyncViews.Election;
import dev.muster.service.coordination.SyncViews.Lock;
import dev.muster.service.coordination.SyncViews.Semaphore;
import dev.muster.service.coordination.SyncViews.SemaphoreSummary;
import dev.muster.service.coordination.SyncViews.SyncSummary;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ChangeStream;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.Read;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads and configures locks, elections and semaphores. {@link ClaimService} acquires them. */
@Singleton
public class SyncService {
  private final Claims claims;
  private final CoordinationCalls calls;
  private final BlockingQueries queries;

  SyncService(Claims claims, CoordinationCalls calls, BlockingQueries queries) {
    this.claims = claims;
    this.calls = calls;
    this.queries = queries;
  }

  public record LockPage(
      List<SyncSummary> locks, long total, @Nullable String next, @Nullable Boolean filtered) {}

  public record ElectionPage(
      List<SyncSummary> elections, long total, @Nullable String next, @Nullable Boolean filtered) {}

  public record SemaphorePage(
      List<SemaphoreSummary> semaphores,
      long total,
      @Nullable String next,
      @Nullable Boolean filtered) {}

  public record SyncConfigured(
      String name, @Nullable Long permits, Number lockDelaySeconds, long revision) {}

  public record SyncDeleted(String name, long revision) {}

  private interface PageFactory<T, P> {
    P create(List<T> entries, long total, @Nullable String next, @Nullable Boolean filtered);
  }

  public Uni<Versioned<LockPage>> listLocks(
      Call call, String namespace, Cursor cursor, ReadOptions options) {
    return list(call, namespace, SyncKind.LOCK, cursor, options, SyncViews::summary, LockPage::new);
  }

  public Uni<Versioned<Lock>> getLock(Call call, SyncKey key, ReadOptions options) {
    return get(call, key, options, SyncViews::lock);
  }

  public Uni<Versioned<ElectionPage>> listElections(
      Call call, String namespace, Cursor cursor, ReadOptions options) {
    return list(
        call, namespace, SyncKind.ELECTION, cursor, options, SyncViews::summary, ElectionPage::new);
  }

  public Read<byte[]> getElection(SyncKey key, Function<Election, byte[]> encode) {
    return read(key, views -> encode.apply(views.election()));
  }

  public Uni<Versioned<SemaphorePage>> listSemaphores(
      Call call, String namespace, Cursor cursor, ReadOptions options) {
    return list(
        call,
        namespace,
        SyncKind.SEMAPHORE,
        cursor,
        options,
        SyncViews::semaphoreSummary,
        SemaphorePage::new);
  }

  public Uni<Versioned<Semaphore>> getSemaphore(Call call, SyncKey key, ReadOptions options) {
    return get(call, key, options, SyncViews::semaphore);
  }

  public Uni<Versioned<ChangeStream>> watch(
      Call call, SyncKey key, ReadOptions options, long after) {
    WatchPoint point = WatchPoint.subtree(key.path());
    var stream =
        new ChangeStream(queries, call, point, event -> SyncEvent.describe(key.kind(), event));
    return call.perform(Action.READ, address(key.primitiveKey()))
        .run(() -> stream.open(options, after, state -> find(state, key)));
  }

  /** Replaces the settings. Only semaphores have permits, and the delay defaults to 0. */
  public Uni<Versioned<SyncConfigured>> configure(
      Call call, SyncKey key, @Nullable Long permits, @Nullable Long lockDelaySeconds) {
    long delay = lockDelaySeconds == null ? 0 : lockDelaySeconds;
    var settings =
        new SyncSettings(
            permits == null ? null : clampPermits(permits),
            Seconds.toMillis("lock.delay", delay, 0, CoordinationLimits.LOCK_DELAY_MILLIS_MAX));
    return call.perform(SyncActions.of(key).put(), address(key.primitiveKey()))
        .submit(
            () -> claims.configure(key, settings),
            revision ->
                Versioned.at(revision, new SyncConfigured(key.name(), permits, delay, revision)));
  }

  /** Deletes the settings. Fails while the object is in use. */
  public Uni<Versioned<SyncDeleted>> delete(Call call, SyncKey key) {
    return call.perform(SyncActions.of(key).delete(), address(key.primitiveKey()))
        .submit(
            () -> claims.delete(key),
            revision -> Versioned.at(revision, new SyncDeleted(key.name(), revision)));
  }

  /** Clamps permits to an int, so that overflow cannot make an invalid number valid. */
  public static int clampPermits(long permits) {
    return (int) Math.max(Integer.MIN_VALUE, Math.min(permits, Integer.MAX_VALUE));
  }

  private <T, P> Uni<Versioned<P>> list(
      Call call,
      String namespace,
      SyncKind kind,
      Cursor cursor,
      ReadOptions options,
      Function<SyncViews, T> view,
      PageFactory<T, P> page) {
    BiFunction<State, String, T> entry =
        (state, name) ->
            view.apply(
                new SyncViews(state, Synchronizer.of(state, new SyncKey(namespace, kind, name))));
    return calls.list(
        call,
        namespace,
        kind.collection(),
        options,
        (state, all, filtered) ->
            cursor.<Node, T, P>page(
                all,
                (name, node) -> entry.apply(state, name),
                (entries, next) -> page.create(entries, all.size(), next, filtered)));
  }

  private <T> Uni<Versioned<T>> get(
      Call call, SyncKey key, ReadOptions options, Function<SyncViews, T> view) {
    return read(key, view).run(call, options);
  }

  private <T> Read<T> read(SyncKey key, Function<SyncViews, T> view) {
    StateQuery<T> query =
        state -> {
          Synchronizer sync = find(state, key);
          return Observation.ofSubtree(sync.node(), () -> view.apply(new SyncViews(state, sync)));
        };
    return calls.read(key.primitiveKey(), WatchPoint.subtree(key.path()), query);
  }

  private static Synchronizer find(State state, SyncKey key) {
    NamespaceChecks.requireExists(state, key.namespace());
    Synchronizer sync = Synchronizer.of(state, key);
    sync.requireDefined();
    return sync;
  }
}
