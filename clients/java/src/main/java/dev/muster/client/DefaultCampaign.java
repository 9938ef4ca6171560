package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.Log;
import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.concurrent.Mailbox;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Backoff;
import dev.muster.client.internal.transport.Call;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs a session's campaign in one election. Holds no thread; thread-safe. */
final class DefaultCampaign implements Campaign {
  private static final Logger LOG = new Log(DefaultCampaign.class);

  /** The current leadership, or null while another candidate leads. */
  private record LeaderState(@Nullable Held leadership) {
    static final LeaderState NONE = new LeaderState(null);
  }

  private final DefaultSession session;
  private final Muster.ClientContext context;
  private final WatchRegistry watches;
  private final Claim claim;
  private final CandidateListener listener;
  private final Runnable onClose;
  private final Mailbox<LeaderState> mailbox;
  private final Backoff backoff;
  private Proclamation proclamation;
  private LeaderState state = LeaderState.NONE;

  /** The leadership last passed to the listener. The mailbox serializes access. */
  private @Nullable Held notified;

  private @Nullable Acquisition acquisition;
  private @Nullable Subscription watch;
  private Timer.@Nullable Task retryTask;
  private @Nullable MusterException rejection;
  private CompletableFuture<?> lastProclamation = CompletableFuture.completedFuture(null);
  private boolean closed;

  DefaultCampaign(
      DefaultSession session,
      Muster.ClientContext context,
      WatchRegistry watches,
      Claim claim,
      Proclamation proclamation,
      CandidateListener listener,
      Runnable onClose) {
    this.session = session;
    this.context = context;
    this.watches = watches;
    this.claim = claim;
    this.proclamation = proclamation;
    this.listener = listener;
    this.onClose = onClose;
    this.mailbox = context.mailbox(this::state, this::notifyListener);
    this.backoff = new Backoff(context.random(), Limits.BACKOFF_MAX_MILLIS);
  }

  private synchronized LeaderState state() {
    return state;
  }

  private void notifyListener(@Nullable LeaderState before, LeaderState latest) {
    if (notified != null) {
      notified = null;
      listener.lost();
    }
    Held leadership = latest.leadership();
    if (leadership != null && leadership.isHeld()) {
      notified = leadership;
      listener.elected(leadership);
    }
  }

  void start() {
    joinElection();
  }

  private void joinElection() {
    Proclamation published;
    synchronized (this) {
      if (closed || state.leadership() != null) {
        return;
      }
      published = proclamation;
    }
    Acquisition next =
        session.startAcquisition(claim.withJson(published.json()), true, Acquisition.NO_TIMEOUT);
    boolean isClosed;
    synchronized (this) {
      acquisition = next;
      isClosed = closed;
    }
    if (isClosed) {
      next.result().cancel(true);
    }
    var unused =
        next.result()
            .whenComplete((acquired, failure) -> {
              if (acquired != null && acquired.isPresent()) {
                onElected(acquired.get(), published);
              } else if (failure != null) {
                onRejected(Futures.toMusterException(failure));
              }
            });
  }

  private void onRejected(MusterException cause) {
    synchronized (this) {
      if (closed) {
        return;
      }
      rejection = cause;
      retryTask =
          context.timer().after(backoff.nextMillis(cause.retryAfterMillis()), this::joinElection);
    }
    LOG.log(Level.WARNING, this + " cannot join the election, retrying: " + cause.getMessage());
  }

  private void onElected(Held leadership, Proclamation published) {
    boolean isClosed;
    boolean isOutdated;
    synchronized (this) {
      isClosed = closed;
      if (!isClosed) {
        state = new LeaderState(leadership);
        rejection = null;
        backoff.reset();
      }
      isOutdated = !proclamation.equals(published);
    }
    if (isClosed) {
      var unused = leadership.releaseAsync();
      return;
    }
    mailbox.signal();
    watchForRemoval(leadership);
    if (isOutdated) {
      sendProclamation(leadership);
    }
  }

  /** Watches the election like any observer, to detect a forced resignation. */
  private void watchForRemoval(Held leadership) {
    Subscription subscription;
    try {
      subscription =
          watches.subscribe(
              Resource.election(session.namespace(), claim.names().get(0)),
              (before, latest) -> onElectionChanged(leadership, latest.snapshot()));
    } catch (RuntimeException e) { // The client is closed or has reached its watch limit.
      LOG.log(Level.WARNING, this + " cannot watch for a forced resignation: " + e.getMessage());
      return;
    }
    Subscription obsolete = subscription;
    synchronized (this) {
      if (state.leadership() == leadership) {
        watch = subscription;
        return;
      }
    }
    obsolete.close();
  }

  private void onElectionChanged(Held leadership, ResourceSnapshot snapshot) {
    if (!snapshot.isForeignTo(session.cluster())
        && snapshot.asOf() >= leadership.token()
        && Leader.of(snapshot).map(Leader::term).orElse(-1L) != leadership.token()) {
      leadership.markLost(leadership.tokensByKey());
      stepDown(leadership);
      joinElection();
    }
  }

  /** Ends this leadership if it is the current one, and notifies the listener. */
  private void stepDown(Held leadership) {
    Subscription obsolete;
    synchronized (this) {
      if (state.leadership() != leadership) {
        return;
      }
      state = LeaderState.NONE;
      obsolete = watch;
      watch = null;
    }
    if (obsolete != null) {
      obsolete.close();
    }
    mailbox.signal();
  }

  @Override
  public Optional<Held> leadership() {
    Held leadership = state().leadership();
    return leadership != null && leadership.isHeld() ? Optional.of(leadership) : Optional.empty();
  }

  @Override
  public synchronized Optional<MusterException> failure() {
    MusterException lastFailure = acquisition == null ? null : acquisition.lastFailure();
    return Optional.ofNullable(rejection != null ? rejection : lastFailure);
  }

  @Override
  public void proclaim(Proclamation newProclamation) {
    Held leadership;
    synchronized (this) {
      proclamation = newProclamation;
      leadership = state.leadership();
    }
    if (leadership != null) {
      sendProclamation(leadership);
    }
  }

  /** Sends proclamations sequentially, each with the latest value, so they cannot be reordered. */
  private void sendProclamation(Held leadership) {
    synchronized (this) {
      lastProclamation =
          lastProclamation
              .handle((done, failure) -> null)
              .thenComposeAsync(done -> sendLatest(leadership), context.io())
              .thenAccept(this::logIfRejected);
    }
  }

  private void logIfRejected(ApiResponse response) {
    if (!response.isSuccess()
        && !response.code().equals(MusterException.STALE_TOKEN)
        && !response.code().equals(MusterException.NOT_HELD)) {
      LOG.log(
          Level.WARNING,
          this
              + " could not publish its leader value: "
              + MusterException.from(response, Outcome.NOT_DONE).getMessage());
    }
  }

  private CompletableFuture<ApiResponse> sendLatest(Held leadership) {
    Proclamation latest;
    synchronized (this) {
      latest = proclamation;
    }
    String path = claim.path(session.id()) + "/proclamation?token=" + leadership.token();
    byte[] body = latest.json().getBytes(StandardCharsets.UTF_8);
    return session.sendUntilAcknowledged(
        Call.write("PUT", path, body, true).withHeader("Content-Type", "application/json"));
  }

  @Override
  public void resign() {
    Held leadership = state().leadership();
    if (leadership == null) {
      return;
    }
    stepDown(leadership);
    try {
      leadership.release();
    } finally {
      joinElection();
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
    }
    end(null);
  }

  /**
   * Ends the campaign.
   *
   * @param cause why the session ended, or null if only the campaign is closed
   */
  void end(@Nullable MusterException cause) {
    Acquisition obsolete;
    Held leadership;
    synchronized (this) {
      closed = true;
      if (cause != null) {
        rejection = cause;
      }
      if (retryTask != null) {
        retryTask.cancel();
      }
      obsolete = acquisition;
      leadership = state.leadership();
    }
    onClose.run();
    if (obsolete != null) {
      obsolete.result().cancel(true);
    }
    if (leadership != null) {
      var unused = leadership.releaseAsync();
      stepDown(leadership);
    }
  }

  @Override
  public String toString() {
    return session + " as a candidate of " + claim;
  }
}
