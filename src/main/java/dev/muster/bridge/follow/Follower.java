package dev.muster.bridge.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.bridge.follow.FollowRecord.SyncResult;
import dev.muster.bridge.follow.FollowStatus.FollowState;
import dev.muster.config.DisplayText;
import dev.muster.config.WriteResult;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.Submission;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.Secrets;
import dev.muster.error.MusterException;
import dev.muster.outbound.RemoteException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Follows one server for one leader term and one version of the settings. Everything that the next
 * leader needs is in the {@link FollowRecord} and the items' history. Not thread-safe.
 */
public final class Follower {
  /** All keys are read this often anyway, because changed permissions go unnoticed otherwise. */
  public static final long FULL_READ_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private static final int ERROR_CHARS_MAX = 600;
  private static final Logger LOG = Logger.getLogger(Follower.class);

  private final ReplicatedStore store;
  private final Secrets secrets;
  private final FollowPlan.Target target;
  private final String namespace;
  private final Supplier<RemoteKeys> connect;
  private final LongSupplier clockMillis;

  /** Keeps a proposal's digest from confirming a guess of a secret. It is never stored. */
  private final String salt = UUID.randomUUID().toString();

  private @Nullable RemoteKeys remote;
  private List<Object> syncedInputs = List.of();
  private long syncedMillis;
  private volatile boolean hasFailed;

  /**
   * Creates a follower without connecting.
   *
   * @param store must reject writes once the leader is deposed or the settings have changed
   */
  public Follower(
      ReplicatedStore store,
      Secrets secrets,
      FollowPlan.Target target,
      Supplier<RemoteKeys> connect,
      LongSupplier clockMillis) {
    this.store = store;
    this.secrets = secrets;
    this.target = target;
    this.namespace = target.namespace();
    this.connect = connect;
    this.clockMillis = clockMillis;
  }

  /** Syncs if either side has changed. Blocks, and throws only if it cannot record the result. */
  public void poll() {
    State before = store.local();
    FollowRecord record = FollowRecord.find(before, target.recordId());
    long revision = Math.max(target.settingsRevision(), record.trigger());
    long nowMillis = clockMillis.getAsLong();
    List<Object> inputs = inputs(before, revision, nowMillis);
    boolean isCurrent =
        inputs.equals(syncedInputs) && Math.abs(nowMillis - syncedMillis) < FULL_READ_MILLIS;
    syncedInputs = List.of();
    try {
      if (remote == null) {
        remote = connect.get();
      }
      if (!isCurrent || remote.hasChanged()) {
        sync(remote, record, revision);
        syncedMillis = nowMillis;
      }
      syncedInputs = inputs;
      hasFailed = false;
    } catch (RuntimeException failure) {
      hasFailed = true;
      if (GuardedStore.isInterruption(failure)) {
        throw failure;
      }
      recordFailure(record, revision, GuardedStore.unwrap(failure));
    }
  }

  /** Returns whether the last poll failed. Any thread may call this. */
  public boolean hasFailed() {
    return hasFailed;
  }

  /** Returns a value that changes with everything on Muster that a sync's result depends on. */
  private List<Object> inputs(State state, long revision, long nowMillis) {
    return List.of(
        revision,
        FollowRecord.find(state, target.recordId()).node() != null,
        ChangeRule.unchanged(state, namespace),
        ChangeRule.of(state, namespace).freezeRejection(namespace, nowMillis) != null,
        state.tree().subtreeRevision(NamespaceNodes.configs(namespace)),
        state.tree().subtreeRevision(Schemas.path(namespace)),
        state.tree().subtreeRevision(ChangeRequest.path(namespace)),
        Rollouts.lastChanged(state, namespace));
  }

  private void sync(RemoteKeys keys, FollowRecord record, long revision) {
    RemoteKeys.Listing listing = keys.list(store.local(), namespace);
    State state = store.local();
    var requests = new ChangeRequests(store, secrets);
    var plan =
        new FollowPlan(
            new ChangePipeline(requests), state, target, keys, listing, record.forcedRevision());
    List<Change> marks = plan.markChanges();
    for (int i = 0; i < marks.size(); i += FollowRecord.MARKS_PER_WRITE_MAX) {
      write(record.ensured(marks.stream().skip(i).limit(FollowRecord.MARKS_PER_WRITE_MAX)));
    }
    Long number = record.result().status().request();
    ChangeRequest request = number == null ? null : ChangeRequest.find(state, namespace, number);
    int published = 0;
    for (List<Step> batch : plan.batches()) {
      Submission submission = plan.submission(batch, number == null ? 0 : number);
      String proposal = submission.opensRequest() ? digest(plan, batch) : "";
      if (request != null && proposal.equals(record.result().proposal())) {
        var result = request.resolution() == null ? FollowState.IN_REVIEW : FollowState.REJECTED;
        save(record, new SyncResult(plan.status(result, 0, number), revision, proposal));
        return;
      }
      List<Blocker> blockers = submission.blockers();
      if (!blockers.isEmpty()) {
        FollowStatus blocked = plan.blockedStatus(blockers.get(0), published, number);
        save(record, new SyncResult(blocked, revision, record.result().proposal()));
        return;
      }
      Submission.Outcome outcome =
          submission
              .run(
                  opened -> {
                    List<Change> changes = new ArrayList<>(audit(batch.size(), opened));
                    if (opened != 0) { // The next leader must know of the request.
                      FollowStatus status = plan.status(FollowState.IN_REVIEW, 0, opened);
                      changes.addAll(record.putResult(new SyncResult(status, revision, proposal)));
                    }
                    return changes;
                  })
              .join();
      WriteResult.Rejected.throwIfPresent(outcome.rejection());
      if (outcome.request() != 0) {
        return;
      }
      published += batch.size();
    }
    if (request != null && request.resolution() == null) {
      var actor = new ChangeRequests.Actor(target.author(), any -> {});
      requests.withdraw(namespace, request.number(), actor).join();
    }
    save(record, new SyncResult(plan.publishedStatus(), revision, ""));
  }

  /** Identifies proposed changes, also after their request is closed and has lost its contents. */
  private String digest(FollowPlan plan, List<Step> batch) {
    var text = new StringBuilder();
    for (Step step : batch) {
      text.append(step.item()).append('\n').append(plan.version(step.item())).append('\n');
      ItemVersion after = step.after();
      if (after != null) {
        text.append(step.isSecret() ? salt : "")
            .append(Sha256.hex(after.content().data().array()))
            .append(after.content().type())
            .append(after.metadata().addTo(Change.attributes(Map.of())));
      }
    }
    return Sha256.hex(text.toString().getBytes(UTF_8));
  }

  private List<Change> audit(int items, long request) {
    Map<String, String> facts = new HashMap<>(Map.of("items", Integer.toString(items)));
    if (request != 0) {
      facts.put("request", Long.toString(request));
    }
    String subject = "namespaces/" + namespace + "/bridges/" + target.bridge();
    return AuditOutbox.recordSuccess(
        new AuditedOperation("bridge.apply", subject, target.author(), "", "", facts));
  }

  /** Records a failure. Its reason can vary with each attempt, so it is seldom updated. */
  private void recordFailure(FollowRecord atStart, long revision, Throwable cause) {
    FollowRecord record = FollowRecord.find(store.local(), atStart.id());
    SyncResult last = record.result();
    if (last.status().state() == FollowState.FAILED
        && last.handledRevision() == revision
        && clockMillis.getAsLong() - record.resultMillis() < FULL_READ_MILLIS) {
      return;
    }
    // Another exception's message could quote a secret.
    boolean isExpected =
        cause instanceof RemoteException
            || cause instanceof MusterException
            || cause instanceof RejectedException
            || cause instanceof LimitExceededException;
    String error =
        isExpected
            ? DisplayText.oneLine(String.valueOf(cause.getMessage()), ERROR_CHARS_MAX)
            : "Unexpected " + cause.getClass().getName() + ".";
    FollowStatus failed = last.status().withState(FollowState.FAILED, error);
    save(record, new SyncResult(failed, revision, last.proposal()));
  }

  /** Writes a result unless it is the stored one, and logs new errors and problems. */
  private void save(FollowRecord record, SyncResult result) {
    SyncResult last = record.result();
    if (result.equals(last)) {
      return;
    }
    write(record.putResult(result));
    FollowStatus status = result.status();
    String subject = "Namespace '%s', bridge '%s'".formatted(namespace, target.bridge());
    if (status.error() != null && !Objects.equals(status.error(), last.status().error())) {
      LOG.warnf("%s: cannot follow the configuration: %s", subject, status.error());
    } else if (status.problemCount() > last.status().problemCount()) {
      LOG.warnf("%s: %d keys are not followed. See its status.", subject, status.problemCount());
    }
  }

  private void write(List<Change> changes) {
    if (store.submit(new Command.Transact(List.of(), changes)).join()
        instanceof Reply.Rejected rejected) {
      throw new RejectedException(rejected);
    }
  }
}
