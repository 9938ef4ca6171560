package dev.muster.service.coordination;

import static dev.muster.service.coordination.CoordinationCalls.address;

import dev.muster.audit.AuditEvents;
import dev.muster.audit.AuditedOperation;
import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.sync.Claim;
import dev.muster.coordination.sync.ClaimStatus;
import dev.muster.coordination.sync.Claims;
import dev.muster.coordination.sync.ReleasedKeys;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.ServiceOperation;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ConditionWait;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Event;
import dev.muster.store.core.Limits;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.session.SessionId;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Acquires and releases claims: locks, election leadership and semaphore permits. A call has at
 * least one key, all of the same kind and namespace.
 */
@Singleton
public class ClaimService {
  private final Claims claims;
  private final CoordinationCalls calls;
  private final BlockingQueries queries;
  private final WaitingCalls waiting;
  private final ReplicatedStore store;

  ClaimService(
      Claims claims,
      CoordinationCalls calls,
      BlockingQueries queries,
      WaitingCalls waiting,
      ReplicatedStore store) {
    this.claims = claims;
    this.calls = calls;
    this.queries = queries;
    this.waiting = waiting;
    this.store = store;
  }

  /**
   * How a claim waits.
   *
   * @param stay whether the session stays in the queue after the call ends
   * @param onDisconnect registers a task to run if the response does not reach the client
   */
  public record ClaimOptions(Duration timeout, boolean stay, Consumer<Runnable> onDisconnect) {}

  public record ClaimsReleased(
      String session, List<String> released, List<String> notHeld, long revision) {}

  public record Proclaimed(String name, long revision) {}

  /** Acquires all of the claims or none. Fails at the timeout, unless the session stays queued. */
  public Uni<Versioned<ClaimStatus>> acquire(
      Call call, Map<SyncKey, Claim> requested, Participant participant, ClaimOptions options) {
    List<SyncKey> keys = requested.keySet().stream().sorted().toList();
    return operation(call, SyncActions.of(keys.get(0)).put(), keys)
        .run(() -> new Acquisition(call, keys, participant, options).run(requested));
  }

  /** Returns the session's tokens or its position in the queue. Fails if it has neither. */
  public Uni<Versioned<ClaimStatus>> get(
      Call call, List<SyncKey> keys, long session, ReadOptions options) {
    Function<State, ClaimStatus> reader =
        state -> {
          NamespaceChecks.requireExists(state, keys.get(0).namespace());
          return Claims.status(state, keys, session);
        };
    return operation(call, Action.READ, keys).run(() -> queries.read(call, options, reader));
  }

  /** Releases claims or leaves their queues. Fails if a token is given and is stale. */
  public Uni<Versioned<ClaimsReleased>> release(
      Call call, List<SyncKey> keys, Participant participant, @Nullable Long token) {
    return operation(call, SyncActions.of(keys.get(0)).delete(), keys)
        .run(() ->
            calls
                .withSession(
                    participant,
                    () ->
                        claims.in(participant.epoch()).release(keys, participant.session(), token))
                .map(done -> released(keys, participant.session(), done)));
  }

  /** Releases another session's claims, and records that in the replicated audit trail. */
  public Uni<Versioned<ClaimsReleased>> forceRelease(
      Call call, List<SyncKey> keys, long session, @Nullable Long token) {
    SyncKey first = keys.get(0);
    Action action = SyncActions.of(first).forceRelease();
    String subject =
        "namespaces/%s/%s/%s"
            .formatted(first.namespace(), first.kind().collection(), String.join(",", names(keys)));
    return operation(call, action, keys)
        .submit(
            () -> {
              AuditedOperation event =
                  call.recordAuditDetails(
                      action, subject, Map.of("session", SessionId.format(session)));
              return claims.release(
                  keys, session, token, state -> AuditEvents.record(state, event));
            },
            done -> released(keys, session, done));
  }

  /** Replaces the leader's proclamation. Fails if the session does not lead in the given term. */
  public Uni<Versioned<Proclaimed>> proclaim(
      Call call, SyncKey key, Participant participant, @Nullable Long term, Claim claim) {
    return operation(call, Action.ELECTION_PUT, List.of(key))
        .run(() ->
            calls
                .withSession(
                    participant,
                    () ->
                        claims
                            .in(participant.epoch())
                            .proclaim(key, participant.session(), term, claim))
                .map(revision -> Versioned.at(revision, new Proclaimed(key.name(), revision))));
  }

  private static ServiceOperation operation(Call call, Action action, List<SyncKey> keys) {
    Limits.requireAtMost(
        "locks.together", keys.size(), CoordinationLimits.LOCKS_PER_CLAIM_MAX, "locks");
    ServiceOperation operation = call.perform(action);
    keys.forEach(key -> operation.requiring(action.verb(), address(key.primitiveKey())));
    return operation;
  }

  private static Versioned<ClaimsReleased> released(
      List<SyncKey> keys, long session, ReleasedKeys done) {
    List<SyncKey> notHeld = keys.stream().filter(key -> !done.keys().contains(key)).toList();
    return Versioned.at(
        done.revision(),
        new ClaimsReleased(
            SessionId.format(session), names(done.keys()), names(notHeld), done.revision()));
  }

  private static List<String> names(List<SyncKey> keys) {
    return keys.stream().map(SyncKey::name).toList();
  }

  /** One call to {@link #acquire}. It waits until the session's queue entry is deleted. */
  private final class Acquisition extends ConditionWait<State> {

    private final List<SyncKey> keys;
    private final Participant participant;
    private final ClaimOptions options;

    /** Stored with the claim, so that this call cannot withdraw one that a retry took over. */
    private final long requestId;

    private long queuedRevision;

    Acquisition(Call call, List<SyncKey> keys, Participant participant, ClaimOptions options) {
      super(queries, call);

      this.keys = keys;
      this.participant = participant;
      this.options = options;
      this.requestId =
          options.stay ? Claim.NO_REQUEST : ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    }

    Uni<Versioned<ClaimStatus>> run(Map<SyncKey, Claim> requested) {
      boolean waits = !options.timeout.isZero();

      options.onDisconnect.accept(this::abandon);
      SortedMap<SyncKey, Claim> tagged = new TreeMap<>();
      requested.forEach((key, claim) -> tagged.put(key, claim.withRequest(requestId)));
      Runnable release = waits ? reserve()::release : () -> {};
      return calls
          .withSession(
              participant,
              () ->
                  claims
                      .in(participant.epoch())
                      .claim(tagged, participant.session(), waits || options.stay))
          .flatMap(status ->
              waits && !status.isHeld() ? waitInQueue(status) : Uni.createFrom().item(status))
          .onTermination()
          .invoke(release)
          .map(status -> Versioned.at(store.local().revision(), status));
    }

    private Uni<ClaimStatus> waitInQueue(ClaimStatus queued) {
      queuedRevision = queued.revision();
      return start(options.timeout)
          .onFailure()
          .invoke(this::abandon)
          .flatMap(this::resultOrWithdraw);
    }

    @Override
    protected void await() {
      // Any other change is another call of the session that repeats the claim.
      watch(
          WatchPoint.node(keys.get(0).waiterPath(participant.session())),
          queuedRevision,
          batch -> batch.events().stream().anyMatch(event -> event.type() == Event.Type.DELETED));
    }

    @Override
    protected void changed() {
      finish(latest());
    }

    @Override
    protected State timedOut() {
      return latest();
    }

    private Uni<ClaimStatus> resultOrWithdraw(State state) {
      try {
        ClaimStatus status = Claims.status(state, keys, participant.session());
        if (status.isHeld()
            ? Claims.isHeldFor(state, keys, participant.session(), requestId)
            : options.stay) {
          return Uni.createFrom().item(status);
        }
        if (waiting.isDraining()) {
          return Uni.createFrom()
              .failure(
                  new UnavailableException(
                      UnavailableException.Outcome.UNKNOWN,
                      "This node is shutting down. The session keeps its place in the queue."
                          + " Retry on another node or release the claim."));
        }
      } catch (RuntimeException claimGone) {
        // Ignored: the withdrawal below reports the cause from a linearizable read.
      }
      return Uni.createFrom()
          .completionStage(claims.withdraw(keys, participant.session(), requestId));
    }

    /** Withdraws a claim whose response is lost. If this fails, it ends with the session. */
    private void abandon() {
      if (!options.stay) {
        var _ = claims.abandon(keys, participant.session(), requestId);
      }
    }
  }
}
