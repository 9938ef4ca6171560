package dev.muster.bridge.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.access.role.Roles;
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
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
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
 * Follows one old server, for one leader term and one revision of the bridge's definition.
 * Everything that a successor needs is stored in the {@link FollowRecord} and in the items'
 * history. Polls must not overlap.
 */
public final class Follower {
  /**
   * How often all keys are read even if no change was detected. The cheap check misses some
   * changes, such as those of the credential's permissions.
   */
  public static final long FULL_READ_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private static final int ERROR_CHARS_MAX = 600;
  private static final Logger LOG = Logger.getLogger(Follower.class);

  private final ReplicatedStore store;
  private final Secrets secrets;
  private final FollowPlan.Target target;
  private final String namespace;
  private final Supplier<RemoteKeys> connect;
  private final LongSupplier clockMillis;
  private final RegionLag lag;
  private final RegionSync regionSync;

  /**
   * Salts the digest of a proposal that contains a secret, so that the stored digest cannot confirm
   * a guess of the secret. The salt is never stored, so a new follower proposes such changes again.
   */
  private final String salt = UUID.randomUUID().toString();

  private @Nullable RemoteKeys remote;

  /** The {@link #inputs} of the last poll, or an empty list if that poll failed. */
  private List<Object> syncedInputs = List.of();

  private long syncedMillis;
  private volatile boolean hasFailed;

  /**
   * Creates a follower. It connects to the old server in its first poll.
   *
   * @param store a store that rejects writes once the leader is deposed or the definition has
   *     changed
   */
  public Follower(
      ReplicatedStore store,
      Secrets secrets,
      FollowPlan.Target target,
      Supplier<RemoteKeys> connect,
      LongSupplier clockMillis,
      RegionLag lag) {
    this.store = store;
    this.secrets = secrets;
    this.target = target;
    this.namespace = target.namespace();
    this.connect = connect;
    this.clockMillis = clockMillis;
    this.lag = lag;
    this.regionSync = new RegionSync(store, secrets, target, lag);
  }

  /**
   * Runs a sync if either side has changed or a full read is due, and stores the result. Blocks.
   *
   * <p>A failure is stored as the result. It is thrown instead if the cluster or a concurrent write
   * interrupted the sync, or if the result cannot be stored.
   */
  public void poll() {
    State before = store.local();
    FollowRecord record = FollowRecord.find(before, target.recordId());
    long revision = Math.max(target.settingsRevision(), record.trigger());
    long nowMillis = clockMillis.getAsLong();
    List<Object> inputs = inputs(before, revision, nowMillis);
    boolean isMusterUnchanged =
        inputs.equals(syncedInputs) && Math.abs(nowMillis - syncedMillis) < FULL_READ_MILLIS;
    syncedInputs = List.of(); // If this poll fails, the next one syncs in any case.
    try {
      if (remote == null) {
        remote = connect.get();
      }
      RemoteKeys keys = remote;
      long readMillis = lag.nowMillis();
      boolean isDue = !isMusterUnchanged || Heap.FETCHES.call(keys::hasChanged);
      switch (keys) {
        case ServerKeys server -> {
          if (isDue) {
            Heap.FETCHES.run(() -> sync(server, record, revision));
          }
        }
        case RegionKeys region when isDue -> {
          FollowStatus status =
              Heap.FETCHES.call(() -> regionSync.run(region, record.forcedRevision()));
          confirmIfSynced(status, readMillis);
          save(record, new SyncResult(status, revision, ""));
        }
        case RegionKeys _ -> confirmIfSynced(record.result().status(), readMillis);
      }
      if (isDue) {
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

  private void confirmIfSynced(FollowStatus status, long readMillis) {
    if (status.state() == FollowState.SYNCED) {
      lag.confirm(target, readMillis);
    }
  }

  /** Returns whether the last poll failed. Any thread may call this. */
  public boolean hasFailed() {
    return hasFailed;
  }

  /**
   * Returns a value that changes whenever something on Muster changes that affects a sync's result.
   */
  private List<Object> inputs(State state, long revision, long nowMillis) {
    return List.of(
        revision,
        FollowRecord.find(state, target.recordId()).node() != null,
        ChangeRule.unchanged(state, namespace),
        ChangeRule.of(state, namespace).freezeRejection(namespace, nowMillis) != null,
        state.tree().subtreeRevision(NamespaceNodes.configs(namespace)),
        state.tree().subtreeRevision(Schemas.path(namespace)),
        state.tree().subtreeRevision(ChangeRequest.path(namespace)),
        Rollouts.lastChanged(state, namespace),
        target.config().followsAccess() ? state.tree().subtreeRevision(Roles.PATH) : 0);
  }

  /**
   * Reads all keys, writes the marks, and publishes the planned changes in batches.
   *
   * <p>The sync stops at a batch that is blocked or needs a review. A bridge has at most one open
   * change request, so later batches wait until that request is published.
   */
  private void sync(ServerKeys keys, FollowRecord record, long revision) {
    var requests = new ChangeRequests(store, secrets);
    var pipeline = new ChangePipeline(requests);
    State before = store.local();
    RemoteKeys.Listing listing =
        target.exports()
            ? keys.mergeAndList(before, namespace, LocalEdits.ofServer(before, target)::isEdited)
            : keys.list(before, namespace);
    State state = store.local();
    var plan = new ServerPlan(pipeline, state, target, keys, listing, record.forcedRevision());
    writeMarks(store, record, plan);
    Long requestNumber = record.result().status().request();
    ChangeRequest request =
        requestNumber == null ? null : ChangeRequest.find(state, namespace, requestNumber);
    int published = 0;
    for (List<Step> batch : plan.batches()) {
      Submission submission = plan.submission(batch, requestNumber == null ? 0 : requestNumber);
      String proposal = submission.opensRequest() ? digest(state, batch) : "";
      if (request != null && proposal.equals(record.result().proposal())) {
        // These changes have been proposed already. If they were rejected, they stay rejected.
        var result = request.resolution() == null ? FollowState.IN_REVIEW : FollowState.REJECTED;
        save(record, new SyncResult(plan.status(result, 0, requestNumber), revision, proposal));
        return;
      }
      List<Blocker> blockers = submission.blockers();
      if (!blockers.isEmpty()) {
        FollowStatus blocked = plan.blockedStatus(blockers.get(0), published, requestNumber);
        save(record, new SyncResult(blocked, revision, record.result().proposal()));
        return;
      }
      Submission.Outcome outcome =
          submission
              .run(opened -> {
                List<Change> changes = new ArrayList<>(target.audit(batch.size(), opened));
                // The result commits with the request, so a new leader knows of the request.
                if (opened != 0) {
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
      // Nothing is left to propose, so the open request is obsolete.
      var actor = new ChangeRequests.Actor(target.author(), any -> {});
      requests.withdraw(namespace, request.number(), actor).join();
    }
    save(record, new SyncResult(plan.publishedStatus(), revision, ""));
  }

  /**
   * Returns a digest of a batch's changes and of the item versions that they replace. A closed
   * request no longer has its contents, so only the digest shows whether a batch has been proposed
   * before.
   */
  private String digest(State state, List<Step> batch) {
    var edits = LocalEdits.ofServer(state, target);
    var text = new StringBuilder();
    for (Step step : batch) {
      text.append(step.item()).append('\n').append(edits.version(step.item())).append('\n');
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

  /**
   * Stores a failure as the result. The message can differ in every attempt, so a continuing
   * failure is stored again only after {@link #FULL_READ_MILLIS}, or for new settings or a new
   * trigger.
   */
  private void recordFailure(FollowRecord atStart, long revision, Throwable cause) {
    FollowRecord record = FollowRecord.find(store.local(), atStart.id());
    SyncResult last = record.result();
    if (last.status().state() == FollowState.FAILED
        && last.handledRevision() == revision
        && Math.abs(clockMillis.getAsLong() - record.resultMillis()) < FULL_READ_MILLIS) {
      return;
    }
    FollowStatus failed = last.status().withState(FollowState.FAILED, describe(cause));
    save(record, new SyncResult(failed, revision, last.proposal()));
  }

  /**
   * Stores a result unless it equals the stored one. Logs a new error, or an increase in problems.
   */
  private void save(FollowRecord record, SyncResult result) {
    SyncResult last = record.result();
    if (result.equals(last)) {
      return;
    }
    List<Change> changes = new ArrayList<>(record.putResult(result));
    changes.addAll(lag.put(record, target));
    write(store, changes);
    FollowStatus status = result.status();
    String subject = "Namespace '%s', bridge '%s'".formatted(namespace, target.bridge());
    if (status.error() != null && !Objects.equals(status.error(), last.status().error())) {
      LOG.warnf("%s: cannot follow the configuration: %s", subject, status.error());
    } else if (status.problemCount() > last.status().problemCount()) {
      LOG.warnf("%s: %d keys are not followed. See its status.", subject, status.problemCount());
    }
  }

  /**
   * Names an unexpected exception only by its class, because its message could contain a secret.
   */
  static String describe(Throwable cause) {
    boolean isExpected =
        cause instanceof RemoteException
            || cause instanceof MusterException
            || cause instanceof RejectedException
            || cause instanceof LimitExceededException;
    return isExpected
        ? DisplayText.oneLine(String.valueOf(cause.getMessage()), ERROR_CHARS_MAX)
        : "Unexpected " + cause.getClass().getName() + ".";
  }

  static void writeMarks(ReplicatedStore store, FollowRecord record, FollowPlan plan) {
    List<Change> marks = plan.markChanges();
    for (int i = 0; i < marks.size(); i += FollowRecord.MARKS_PER_WRITE_MAX) {
      write(
          store,
          record.withParents(marks.stream().skip(i).limit(FollowRecord.MARKS_PER_WRITE_MAX)));
    }
  }

  static void write(ReplicatedStore store, List<Change> changes) {
    if (store.submit(new Command.Transact(List.of(), changes)).join()
        instanceof Reply.Rejected rejected) {
      throw new RejectedException(rejected);
    }
  }

  static void writeIfAny(ReplicatedStore store, List<Change> changes) {
    if (!changes.isEmpty()) {
      write(store, changes);
    }
  }
}
