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
 * Sends a bridge's writes to the other registry. It remembers recent ones to avoid repeating them
 * in every pass, and to correct a stale listing. Blocks.
 */
final class ExportWriter {
  static final int REQUESTS_IN_FLIGHT_MAX = 8;

  /** A pass starts no request after this long, so that a backlog does not delay the imports. */
  static final long PASS_MILLIS_MAX = 1_500;

  static final long FAILED_RETRY_MILLIS = 2_000;
  static final long REJECTED_RETRY_MILLIS = 30_000;

  private final SyncContext context;
  private final RemoteRegistry remote;
  private final BooleanSupplier cancelled;
  private final Map<Write, Outcome> recent = new ConcurrentHashMap<>();
  private final Map<CopyId, Sent> sent = new ConcurrentHashMap<>();
  private final AtomicLong sentVersion = new AtomicLong();

  /** Until then, a listing may miss the writes of an earlier leader or of earlier settings. */
  private final long earlierListedMillis;

  private enum Kind {
    PUT,
    REMOVE,
    RENEW
  }

  /** Identifies a request. The version is a put's mark, or else the copy's handle. */
  private record Write(Kind kind, String service, String id, Object version) {}

  /** The result of a write, which is not repeated before {@code repeatMillis}. */
  private record Outcome(long repeatMillis, @Nullable Problem problem, @Nullable String error) {}

  private record CopyId(String service, String id) {}

  /**
   * The latest change of a copy, which a listing may miss until {@code listedMillis}.
   *
   * @param mark null after a removal or a failure
   */
  private record Sent(@Nullable OriginMark mark, long listedMillis) {}

  ExportWriter(SyncContext context, RemoteRegistry remote, BooleanSupplier cancelled) {
    this.context = context;
    this.remote = remote;
    this.cancelled = cancelled;
    this.earlierListedMillis = context.nowMillis() + remote.staleMillis();
  }

  /** Forgets the recent writes, which a registry that was down may have lost. */
  void reset() {
    recent.clear();
  }

  /** Returns whether a listed copy may have been removed or replaced since the listing was made. */
  boolean isOutdated(RemoteInstance listed) {
    Sent last = sent.get(new CopyId(listed.service(), listed.id()));
    return last == null
        ? remote.staleMillis() > 0 && context.nowMillis() < earlierListedMillis
        : !Objects.equals(last.mark, OriginMark.of(listed.instance()));
  }

  /** Returns a number that changes with each write that affects {@link #isOutdated}. */
  long sentVersion() {
    return sentVersion.get();
  }

  /**
   * Sends the writes that are due: changes of existing copies, renewals, and then new copies.
   *
   * @param plans by the other registry's service names
   * @param leased the listed copies that need renewals
   */
  SyncResult write(Map<String, CopyPlan> plans, Collection<RemoteInstance> leased) {
    SyncResult result = new SyncResult();
    Map<Write, Supplier<Outcome>> writes = new LinkedHashMap<>();
    BiConsumer<String, Put> addPut =
        (service, put) ->
            writes.put(new Write(Kind.PUT, service, put.id(), put.mark()), () -> put(service, put));
    plans.forEach(
        (service, plan) -> {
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
    recent.keySet().retainAll(writes.keySet());
    sent.values().removeIf(last -> last.listedMillis <= context.nowMillis());
    result.hasBacklog = !sendDue(writes);
    writes.keySet().forEach(write -> report(write, result));
    return result;
  }

  /** Returns whether all writes that were due have been sent. */
  private boolean sendDue(Map<Write, Supplier<Outcome>> writes) {
    long now = context.nowMillis();
    Queue<Map.Entry<Write, Supplier<Outcome>>> due =
        writes.entrySet().stream()
            .filter(write -> isDue(write.getKey(), now))
            .collect(Collectors.toCollection(ConcurrentLinkedQueue::new));
    Runnable sender =
        () -> {
          while (!cancelled.getAsBoolean() && context.nowMillis() - now < PASS_MILLIS_MAX) {
            var write = due.poll();
            if (write == null) {
              return;
            }
            recent.put(write.getKey(), send(write.getValue()));
          }
        };
    Stream.generate(() -> CompletableFuture.runAsync(sender, context.threads()))
        .limit(Math.min(due.size(), REQUESTS_IN_FLIGHT_MAX))
        .toList()
        .forEach(CompletableFuture::join);
    return due.isEmpty();
  }

  private boolean isDue(Write write, long nowMillis) {
    Outcome last = recent.get(write);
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
    markSent(copy, null);
    remote.remove(copy);
    return outcome(remote.staleMillis(), null, null);
  }

  private Outcome renew(RemoteInstance copy) {
    remote.renew(copy);
    return outcome(remote.renewMillis(), null, null);
  }

  private Outcome put(String service, Put put) {
    try {
      RemoteInstance copy = put.copy().toRemote(service);
      markSent(copy, null);
      remote.put(copy);
      markSent(copy, put.mark());
      return outcome(remote.staleMillis(), null, null);
    } catch (RejectedCopyException | LimitExceededException rejected) {
      if (put.replaced() != null) {
        remote.remove(put.replaced().toRemote(service)); // It would keep its old health.
      }
      var problem =
          new Problem(service, put.original().id(), String.valueOf(rejected.getMessage()));
      return outcome(REJECTED_RETRY_MILLIS, problem, null);
    }
  }

  private void markSent(RemoteInstance copy, @Nullable OriginMark mark) {
    if (remote.staleMillis() > 0) {
      sentVersion.incrementAndGet();
      sent.put(
          new CopyId(copy.service(), copy.id()),
          new Sent(mark, context.nowMillis() + remote.staleMillis()));
    }
  }

  private Outcome outcome(long delayMillis, @Nullable Problem problem, @Nullable String error) {
    return new Outcome(context.nowMillis() + delayMillis, problem, error);
  }

  private void report(Write write, SyncResult result) {
    Outcome outcome = recent.get(write);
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
