package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One candidate of a session. Holds no thread; thread-safe. */
final class Candidacy implements Campaign {
  private static final Logger LOG = System.getLogger(Candidacy.class.getName());

  /** Whether it leads, and by what. */
  private record Office(@Nullable Held leadership) {
    static final Office NONE = new Office(null);
  }

  private final KeptSession session;
  private final Muster.Parts parts;
  private final Followers followers;
  private final Claim claim;
  private final CandidateListener listener;
  private final Runnable onClose;
  private final Mailbox<Office> mailbox;
  private final Backoff backoff;
  private Proclamation proclamation;
  private Office office = Office.NONE;

  /** What the listener has been told, by the thread that runs it. */
  private @Nullable Held told;

  private @Nullable Acquisition standing;
  private @Nullable Subscription watch;
  private Timer.@Nullable Task pausing;
  private @Nullable MusterException refusal;
  private CompletableFuture<?> proclaiming = CompletableFuture.completedFuture(null);
  private boolean closed;

  Candidacy(
      KeptSession session,
      Muster.Parts parts,
      Followers followers,
      Claim claim,
      Proclamation proclamation,
      CandidateListener listener,
      Runnable onClose) {
    this.session = session;
    this.parts = parts;
    this.followers = followers;
    this.claim = claim;
    this.proclamation = proclamation;
    this.listener = listener;
    this.onClose = onClose;
    this.mailbox = parts.mailbox(this::office, this::tell);
    this.backoff = new Backoff(parts.random(), Limits.BACKOFF_MAX_MILLIS);
  }

  // ---- telling

  private synchronized Office office() {
    return office;
  }

  private void tell(@Nullable Office before, Office latest) {
    if (told != null) {
      told = null;
      listener.lost();
    }
    Held leadership = latest.leadership();
    if (leadership != null && leadership.isHeld()) {
      told = leadership;
      listener.elected(leadership);
    }
  }

  // ---- standing

  void begin() {
    stand();
  }

  private void stand() {
    Proclamation said;
    synchronized (this) {
      if (closed || office.leadership() != null) {
        return;
      }
      said = proclamation;
    }
    Acquisition next = session.acquisition(claim.withJson(said.json()), true, Acquisition.FOR_EVER);
    boolean isOver;
    synchronized (this) {
      standing = next;
      isOver = closed;
    }
    if (isOver) {
      next.result().cancel(true);
    }
    var unused =
        next.result()
            .whenComplete(
                (got, failure) -> {
                  if (got != null && got.isPresent()) {
                    elected(got.get(), said);
                  } else if (failure != null) {
                    refused(Futures.asMuster(failure));
                  }
                });
  }

  private void refused(MusterException why) {
    synchronized (this) {
      if (closed) {
        return;
      }
      refusal = why;
      pausing = parts.timer().after(backoff.nextMillis(why.retryAfterMillis()), this::stand);
    }
    LOG.log(Level.WARNING, this + " cannot join the election, retrying: " + why.getMessage());
  }

  private void elected(Held leadership, Proclamation said) {
    boolean isOver;
    boolean isOutdated;
    synchronized (this) {
      isOver = closed;
      if (!isOver) {
        office = new Office(leadership);
        refusal = null;
        backoff.reset();
      }
      isOutdated = !proclamation.equals(said);
    }
    if (isOver) {
      var unused = leadership.giveBack();
      return;
    }
    mailbox.signal();
    watch(leadership);
    if (isOutdated) {
      sendProclamation(leadership);
    }
  }

  /** That it was forced out is seen as by all who follow the leader. */
  private void watch(Held leadership) {
    Subscription following;
    try {
      following =
          followers.follow(
              Resource.election(session.namespace(), claim.names().get(0)),
              (before, latest) -> seen(leadership, latest.snapshot()));
    } catch (RuntimeException e) { // the client is closed, or follows as much as it may
      LOG.log(Level.WARNING, this + " cannot watch for a forced resignation: " + e.getMessage());
      return;
    }
    Subscription unneeded = following;
    synchronized (this) {
      if (office.leadership() == leadership) {
        watch = following;
        return;
      }
    }
    unneeded.close();
  }

  private void seen(Held leadership, Snapshot snapshot) {
    if (snapshot.asOf() >= leadership.token()
        && Leader.of(snapshot).map(Leader::term).orElse(-1L) != leadership.token()) {
      leadership.refused(leadership.byKey());
      left(leadership);
      stand();
    }
  }

  /** It leads no longer by this, if it did; the listener is told. */
  private void left(Held leadership) {
    Subscription unneeded;
    synchronized (this) {
      if (office.leadership() != leadership) {
        return;
      }
      office = Office.NONE;
      unneeded = watch;
      watch = null;
    }
    if (unneeded != null) {
      unneeded.close();
    }
    mailbox.signal();
  }

  // ---- what the application does

  @Override
  public Optional<Held> leadership() {
    Held leadership = office().leadership();
    return leadership != null && leadership.isHeld() ? Optional.of(leadership) : Optional.empty();
  }

  @Override
  public synchronized Optional<MusterException> failure() {
    MusterException unanswered = standing == null ? null : standing.unanswered();
    return Optional.ofNullable(refusal != null ? refusal : unanswered);
  }

  @Override
  public void proclaim(Proclamation newProclamation) {
    Held leadership;
    synchronized (this) {
      proclamation = newProclamation;
      leadership = office.leadership();
    }
    if (leadership != null) {
      sendProclamation(leadership);
    }
  }

  /** One after the other, and the latest each time: none comes after a later one. */
  private void sendProclamation(Held leadership) {
    synchronized (this) {
      proclaiming =
          proclaiming
              .handle((done, failure) -> null)
              .thenComposeAsync(done -> sendLatest(leadership), parts.io())
              .thenAccept(this::proclaimed);
    }
  }

  private void proclaimed(Answer answer) {
    if (!answer.isDone()
        && !answer.code().equals(MusterException.STALE_TOKEN)
        && !answer.code().equals(MusterException.NOT_HELD)) {
      LOG.log(
          Level.WARNING,
          this
              + " could not publish its leader value: "
              + answer.exception(Outcome.NOT_DONE).getMessage());
    }
  }

  private CompletableFuture<Answer> sendLatest(Held leadership) {
    Proclamation latest;
    synchronized (this) {
      latest = proclamation;
    }
    String path = claim.path(session.id()) + "/proclamation?token=" + leadership.token();
    byte[] body = latest.json().getBytes(StandardCharsets.UTF_8);
    return session.persist(
        Call.write("PUT", path, body, true).withHeader("Content-Type", "application/json"));
  }

  @Override
  public void resign() {
    Held leadership = office().leadership();
    if (leadership == null) {
      return;
    }
    left(leadership);
    try {
      leadership.release();
    } finally {
      stand();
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
   * It ends.
   *
   * @param why absent if only this campaign is closed
   */
  void end(@Nullable MusterException why) {
    Acquisition unneeded;
    Held leadership;
    synchronized (this) {
      closed = true;
      if (why != null) {
        refusal = why;
      }
      if (pausing != null) {
        pausing.cancel();
      }
      unneeded = standing;
      leadership = office.leadership();
    }
    onClose.run();
    if (unneeded != null) {
      unneeded.result().cancel(true);
    }
    if (leadership != null) {
      var unused = leadership.giveBack();
      left(leadership);
    }
  }

  @Override
  public String toString() {
    return session + " as a candidate of " + claim;
  }
}
