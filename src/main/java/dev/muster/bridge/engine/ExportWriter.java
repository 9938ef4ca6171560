package dev.muster.bridge.engine;

import dev.muster.bridge.engine.CopyPlan.Put;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.bridge.engine.RemoteRegistry.RejectedCopyException;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.store.core.LimitExceededException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends a bridge's writes to the other registry, and blocks until they have been answered.
 *
 * <p>The registry's listing can lag behind the writes, so the writer remembers two things between
 * passes. The outcome of each request keeps it from repeating the request in every pass. The latest
 * change of each copy tells it which listed copies are out of date.
 */
final class ExportWriter {
  static final int REQUESTS_IN_FLIGHT_MAX = 8;

  /**
   * How long a pass keeps starting requests. The limit keeps a large export from delaying imports.
   */
  static final long PASS_MILLIS_MAX = 1_500;

  /** The delay before a request is repeated after the registry has failed. */
  static final long FAILED_RETRY_MILLIS = 2_000;

  /** The delay before a copy that the registry has rejected is put again. */
  static final long REJECTED_RETRY_MILLIS = 30_000;

  private final SyncContext context;
  private final RemoteRegistry remote;
  private final BooleanSupplier cancelled;
  private final Map<Write, Outcome> outcomes = new ConcurrentHashMap<>();
  private final Map<CopyId, Sent> sent = new ConcurrentHashMap<>();
  private final AtomicLong sentVersion = new AtomicLong();

  /**
   * Until this time, the listing may not show writes that this writer does not know: those of an
   * earlier leader or an earlier definition.
   */
  private final long distrustUntilMillis;

  private enum Kind {
    PUT,
    REMOVE,
    RENEW
  }

  /**
   * Identifies a request across passes.
   *
   * @param version the mark of a copy to put, or the handle of a copy to remove or renew. A changed
   *     original has a new mark, so its put is not mistaken for a repetition.
   */
  private record Write(Kind kind, String service, String id, Object version) {}

  /**
   * The result of a request. It succeeded if it has neither a problem nor an error.
   *
   * @param repeatMillis the earliest time at which the same request is sent again
   * @param problem why the registry rejected this copy
   * @param error why the request failed
   */
  private record Outcome(long repeatMillis, @Nullable Problem problem, @Nullable String error) {}

  private record CopyId(String service, String id) {}

  /**
   * The latest change that was sent for a copy.
   *
   * @param mark the mark that the copy has now, or null if it was removed or its put has not
   *     succeeded
   * @param listedByMillis the time by which the listing shows the change
   */
  private record Sent(@Nullable OriginMark mark, long listedByMillis) {}

  ExportWriter(SyncContext context, RemoteRegistry remote, BooleanSupplier cancelled) {
    this.context = context;
    this.remote = remote;
    this.cancelled = cancelled;
    this.distrustUntilMillis = context.monotonicMillis() + remote.staleMillis();
  }

  /**
   * Forgets all outcomes, so that the next pass repeats writes that the registry may have lost in
   * an outage.
   */
  void reset() {
    outcomes.clear();
  }

  /**
   * Returns whether a listed copy may already have been removed or replaced. That is so if this
   * writer's latest change of the copy differs from the listing, or if the listing may still be
   * missing another writer's changes.
   */
  boolean isOutdated(RemoteInstance listed) {
    Sent last = sent.get(new CopyId(listed.service(), listed.id()));
    return last == null
        ? remote.staleMillis() > 0 && context.monotonicMillis() < distrustUntilMillis
        : !Objects.equals(last.mark, OriginMark.of(listed.instance()));
  }

  /**
   * Returns a counter that increases with each write that can change the result of {@link
   * #isOutdated}.
   */
  long sentVersion() {
    return sentVersion.get();
  }

  /**
   * Sends the requests that are due, and returns the number of copies, the problems and any error.
   * Updates and removals go first, then renewals, then new copies, so that a large export does not
   * delay a change of health or let a lease expire.
   *
   * @param plans the plans by the other registry's service names
   * @param leased the listed copies whose leases must be renewed
   */
  SyncResult write(Map<String, CopyPlan> plans, Collection<RemoteInstance> leased) {
    SyncResult result = new SyncResult();
    Map<Write, Supplier<Outcome>> writes = new LinkedHashMap<>();
    BiConsumer<String, Put> addPut =
        (service, put) -> {
          var write = new Write(Kind.PUT, service, put.id(), put.mark());
          writes.put(
              write, () -> isOverridden(write, put) ? giveWay(service, put) : put(service, put));
        };
    plans.forEach((service, plan) -> {
      plan.updates().forEach(put -> addPut.accept(service, put));
      for (Entry copy : plan.removals()) {
        writes.put(
            new Write(Kind.REMOVE, service, copy.id(), copy.handle()),
            () -> remove(copy.toRemote(service)));
      }
      result.copies += plan.unchanged();
      result.addUnplaced(service, plan);
    });
    for (RemoteInstance copy : leased) {
      writes.put(
          new Write(Kind.RENEW, copy.service(), copy.id(), copy.handle()), () -> renew(copy));
    }
    plans.forEach((service, plan) -> plan.additions().forEach(put -> addPut.accept(service, put)));
    outcomes.keySet().retainAll(writes.keySet());
    sent.values().removeIf(last -> last.listedByMillis <= context.monotonicMillis());
    int unsent = sendDue(writes);
    result.hasBacklog = unsent > 0;
    writes.keySet().forEach(write -> report(write, result));
    return result;
  }

  /**
   * Sends the due requests in parallel, until the time is up or the pass is cancelled. Returns the
   * number of due requests that it did not send.
   */
  private int sendDue(Map<Write, Supplier<Outcome>> writes) {
    long now = context.monotonicMillis();
    Queue<Map.Entry<Write, Supplier<Outcome>>> due =
        writes.entrySet().stream()
            .filter(write -> isDue(write.getKey(), now))
            .collect(Collectors.toCollection(ConcurrentLinkedQueue::new));
    Runnable sender =
        () -> {
          while (!cancelled.getAsBoolean() && context.monotonicMillis() - now < PASS_MILLIS_MAX) {
            var write = due.poll();
            if (write == null) {
              return;
            }
            outcomes.put(write.getKey(), send(write.getValue()));
          }
        };
    Stream.generate(() -> CompletableFuture.runAsync(sender, context.threads()))
        .limit(Math.min(due.size(), REQUESTS_IN_FLIGHT_MAX))
        .toList()
        .forEach(CompletableFuture::join);
    return due.size();
  }

  private boolean isDue(Write write, long nowMillis) {
    Outcome last = outcomes.get(write);
    return last == null || nowMillis >= last.repeatMillis;
  }

  private Outcome send(Supplier<Outcome> request) {
    try {
      return request.get();
    } catch (RuntimeException failure) {
      return outcome(FAILED_RETRY_MILLIS, null, SyncContext.describe(failure));
    }
  }

  private Outcome remove(RemoteInstance copy) {
    rememberSent(copy, null);
    remote.remove(copy);
    return outcome(remote.staleMillis(), null, null);
  }

  private Outcome renew(RemoteInstance copy) {
    remote.renew(copy);
    return outcome(remote.renewMillis(), null, null);
  }

  /**
   * Returns whether the registry has accepted this put before, but still lists the copy with the
   * opposite health. Nacos and Eureka do so while an operator's edit applies to the copy.
   */
  private boolean isOverridden(Write write, Put put) {
    Outcome last = outcomes.get(write);
    return last != null
        && last.error == null
        && put.replaced() != null
        && put.replaced().isServing() != put.original().isServing();
  }

  /**
   * Reports a copy whose health the registry overrides. If the copy receives traffic that its
   * original must not get, removes it until the original changes.
   */
  private Outcome giveWay(String service, Put put) {
    String id = put.original().id();
    if (put.original().isServing()) {
      put(service, put);
      String detail = "The registry keeps its copy out of traffic. Undo the edit there.";
      return outcome(REJECTED_RETRY_MILLIS, new Problem(service, id, detail), null);
    }
    remove(Objects.requireNonNull(put.replaced()).toRemote(service));
    String detail = "An edit in the registry kept its copy in traffic, so the copy was removed.";
    return new Outcome(Long.MAX_VALUE, new Problem(service, id, detail), null);
  }

  private Outcome put(String service, Put put) {
    try {
      RemoteInstance copy = put.copy().toRemote(service);
      rememberSent(copy, null); // If the request fails, the state of the copy is unknown.
      remote.put(copy);
      rememberSent(copy, put.mark());
      return outcome(remote.staleMillis(), null, null);
    } catch (RejectedCopyException | LimitExceededException rejected) {
      if (put.replaced() != null) {
        // The old copy can no longer follow the original's health, so it must not stay.
        remote.remove(put.replaced().toRemote(service));
      }
      var problem =
          new Problem(service, put.original().id(), String.valueOf(rejected.getMessage()));
      return outcome(REJECTED_RETRY_MILLIS, problem, null);
    }
  }

  private void rememberSent(RemoteInstance copy, @Nullable OriginMark mark) {
    if (remote.staleMillis() > 0) {
      sentVersion.incrementAndGet();
      sent.put(
          new CopyId(copy.service(), copy.id()),
          new Sent(mark, context.monotonicMillis() + remote.staleMillis()));
    }
  }

  private Outcome outcome(long delayMillis, @Nullable Problem problem, @Nullable String error) {
    return new Outcome(context.monotonicMillis() + delayMillis, problem, error);
  }

  /** Adds a request's latest outcome to the result, even if an earlier pass sent the request. */
  private void report(Write write, SyncResult result) {
    Outcome outcome = outcomes.get(write);
    if (outcome == null) {
      return;
    }
    if (outcome.problem != null) {
      result.problems.add(outcome.problem);
    } else if (outcome.error != null) {
      result.error = outcome.error;
    } else if (write.kind == Kind.PUT) {
      result.copies++;
    }
  }
}
