package dev.muster.service.watch;

import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.Errors;
import dev.muster.service.Versioned;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.subscription.Subscription;
import io.smallrye.mutiny.Uni;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One query in one request. It compares the caller's version with the current one, until it has a
 * value or an error for the caller. Its {@link Poll} runs its steps one after another.
 */
public final class Watch<T> {
  final Call call;
  final ReadOptions options;
  final StateQuery<T> query;
  private final WatchPoint point;
  private final Subscription subscription;

  /** What must complete before the first comparison. */
  private @Nullable Uni<?> preparation;

  // The outcome of the latest comparison. The state is not kept, because it holds replaced data.
  private long revision = Versioned.NONE;
  private long version = Versioned.NONE;

  private @Nullable Versioned<T> value;
  private @Nullable MusterException error;

  /** The digest of the caller's value, if the query has a fingerprint. */
  private byte @Nullable [] held;

  /** The depth of the watched path's nearest ancestor that exists, or of the path itself. */
  private int existingDepth;

  private @Nullable Object turnKey;
  private @Nullable Poll<?> poll;
  private WaitGroups.@Nullable Group group;
  private volatile boolean isDue = true;

  /**
   * Creates a watch.
   *
   * @param point the part of the tree that the query reads, or {@link WatchPoint#NONE}
   * @param subscription is told the version that is sent, and is closed when the request ends
   */
  public Watch(
      Call call,
      ReadOptions options,
      WatchPoint point,
      Subscription subscription,
      StateQuery<T> query) {
    this.call = call;
    this.options = options;
    this.point = point;
    this.subscription = subscription;
    this.query = query;
  }

  /** Returns a watch that has failed before it could start. */
  static <T> Watch<T> failed(Call call, MusterException error) {
    StateQuery<T> never = state -> Observation.unchanged(Versioned.NONE);
    var watch = new Watch<>(call, ReadOptions.LOCAL, WatchPoint.NONE, Subscription.NONE, never);
    watch.error = error;
    return watch;
  }

  /** Delays the first comparison until a step has completed, unless the step is null. */
  public Watch<T> after(@Nullable Uni<?> step) {
    if (step != null) {
      preparation = preparation == null ? step : preparation.replaceWith(step);
    }
    return this;
  }

  /** Joins a poll, and returns what it must wait for first, or null. */
  @Nullable Uni<?> join(Poll<?> joined) {
    poll = joined;
    return preparation;
  }

  /** Returns whether the watch needs a comparison, because it is new or has been woken. */
  boolean isDue() {
    return isDue && !hasResult();
  }

  boolean hasResult() {
    return value != null || error != null;
  }

  @Nullable MusterException error() {
    return error;
  }

  /** Returns the value, or "unchanged". Throws the watch's error. */
  Versioned<T> result() {
    if (error != null) {
      throw error;
    }
    return value != null ? value : Versioned.unchanged(revision, version);
  }

  /** Checks the caller's permissions again. A denial replaces any result. */
  void reauthorize() {
    try {
      if (error == null) {
        call.reauthorize();
      }
    } catch (MusterException denied) {
      value = null;
      error = denied;
    }
  }

  /**
   * Compares a due watch on the event loop. Returns false if that needs {@link #compareOnWorker}.
   */
  boolean compareInline(State state) {
    leaveGroup();
    isDue = false;
    return compare(state, false);
  }

  /** Compares with the newest state on a worker. The result arrives on the event loop. */
  Uni<Boolean> compareOnWorker() {
    Poll<?> owner = Objects.requireNonNull(poll);
    return owner
        .queries()
        .onWorker(point, turnKey, newest -> owner.hasEnded() || compare(newest, true));
  }

  /**
   * Brings a watch that was not woken up to date before its response, if that is cheap. Its caller
   * then gets the newest version, and a change whose wake-up is still on its way.
   */
  void refresh(State state) {
    if (!hasResult() && revision < state.revision()) {
      compare(state, false);
    }
  }

  private boolean compare(State stored, boolean mayBlock) {
    try {
      if (stored.revision() < options.minRevision()) {
        throw BlockingQueries.notReached(options.minRevision(), stored);
      }
      State state = call.view(stored);
      Observation<T> found =
          BlockingQueries.evaluate(state, mayBlock ? query::observe : query::observeInline);
      if (found == null || (!mayBlock && needsWorker(found))) {
        turnKey = found == null ? query.cacheKey() : found.cacheKey();
        return false;
      }
      if (isKnown(found) || hasSameValue(found)) {
        confirm(stored, found);
      } else {
        Objects.requireNonNull(poll).requireRoom(this);
        T built = BlockingQueries.evaluate(state, at -> found.value().get());
        value =
            new Versioned<>(built, found.version(), state.revision(), false, false, found.slow());
      }
    } catch (RuntimeException failure) {
      error = Errors.of(failure);
    }
    return true;
  }

  private boolean isKnown(Observation<T> found) {
    return found.isUnchanged() || options.known().contains(found.version());
  }

  /** A deleted service's version is 0, and clients accept no 304 that lowers their ETag. */
  private boolean hasSameValue(Observation<T> found) {
    return held != null && found.version() >= version && Arrays.equals(held, digest(found));
  }

  private boolean needsWorker(Observation<T> found) {
    View shared = found.view();
    boolean lacksDigest = needsDigest(found) && (shared == null || !shared.hasDigest());
    return found.slow() && (!isKnown(found) || lacksDigest);
  }

  private boolean needsDigest(Observation<T> found) {
    return held == null && found.fingerprint() != null && !options.timeout().isZero();
  }

  private static byte @Nullable [] digest(Observation<?> found) {
    Supplier<byte[]> fingerprint = found.fingerprint();
    return fingerprint == null
        ? null
        : Objects.requireNonNullElseGet(found.view(), View::new).digest(fingerprint);
  }

  /** Notes that the caller's value is current. */
  private void confirm(State state, Observation<T> found) {
    if (needsDigest(found)) {
      held = digest(found);
    }
    if (revision != Versioned.NONE && version != found.version()) {
      subscription.markCurrent(found.version());
    }
    revision = state.revision();
    version = found.version();
    Path path = point.path();
    existingDepth = path.depth();
    while (existingDepth > 0 && state.tree().find(path.ancestor(existingDepth)) == null) {
      existingDepth--;
    }
  }

  /** Waits for a change after the latest comparison, unless the watch waits already. */
  void await(WaitGroups groups) {
    if (group == null) {
      var inputs =
          new Inputs.All(point, existingDepth, query.dependencies(), query.furtherInputs());
      group = groups.join(this, inputs, revision);
    }
  }

  /** Makes the watch due, or fails its poll if the store cannot watch. Runs on any thread. */
  void wake(@Nullable Throwable failure) {
    markDue();
    Objects.requireNonNull(poll).wake(failure);
  }

  void markDue() {
    isDue = true;
  }

  private void leaveGroup() {
    if (group != null) {
      group.leave(this);
      group = null;
    }
  }

  /** Tells the subscription which version the response has. */
  void markSent() {
    long sent = error != null ? error.version() : value != null ? value.version() : version;
    if (sent >= 0) {
      subscription.markSent(sent);
    }
  }

  void end() {
    leaveGroup();
    subscription.close();
  }
}
