package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one session alive. Holds no thread; one sign of life is under way at a time. Thread-safe.
 */
final class KeptSession implements Session {
  private static final Logger LOG = System.getLogger(KeptSession.class.getName());

  private static final String INVALID_SECRET = "invalid-secret";

  private final Muster.Parts parts;
  private final Followers followers;
  private final Timer timer;
  private final String id;
  private final String secret;
  private final long ttlMillis;
  private final Consumer<KeptSession> onEnd;
  private final Holdings holdings = new Holdings();
  private final Releases releases;

  /** Each ends something that somebody waits for. */
  private final Set<Consumer<MusterException>> open = new LinkedHashSet<>();

  private final Map<String, Candidacy> campaigns = new HashMap<>();
  private final List<Mailbox<MusterException>> lossMailboxes = new ArrayList<>();
  private Backoff backoff;

  /** When the last acknowledged sign of life was sent. */
  private long heardMillis;

  /** Why it is over; absent while it lives. */
  private @Nullable MusterException end;

  private boolean lost;
  private @Nullable CompletableFuture<Void> closing;
  private Timer.@Nullable Task next;
  private Timer.@Nullable Task expiry;

  /**
   * @param heardMillis when what the servers answered last was sent
   * @param onEnd is run once it is lost or closed
   */
  KeptSession(
      Muster.Parts parts,
      Followers followers,
      String id,
      String secret,
      long ttlMillis,
      long heardMillis,
      Consumer<KeptSession> onEnd) {
    this.parts = parts;
    this.followers = followers;
    this.timer = parts.timer();
    this.id = id;
    this.secret = secret;
    this.ttlMillis = ttlMillis;
    this.heardMillis = heardMillis;
    this.onEnd = onEnd;
    this.releases = new Releases(this, parts);
    this.backoff = newBackoff();
  }

  private Backoff newBackoff() {
    return new Backoff(parts.random(), Math.min(ttlMillis / 3, Limits.BACKOFF_MAX_MILLIS));
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public Duration ttl() {
    return Duration.ofMillis(ttlMillis);
  }

  String namespace() {
    return parts.namespace();
  }

  Holdings holdings() {
    return holdings;
  }

  Muster.Parts parts() {
    return parts;
  }

  Releases releases() {
    return releases;
  }

  Call signed(Call call) {
    return call.withHeader(Claim.SECRET, secret);
  }

  // ---- staying alive

  /** Begins to keep it alive. */
  synchronized void begin() {
    heard(heardMillis);
  }

  private void heard(long sentMillis) {
    heardMillis = sentMillis;
    backoff = newBackoff();
    if (expiry != null) {
      expiry.cancel();
    }
    expiry = timer.after(heardMillis + ttlMillis - timer.nowMillis(), this::isAlive);
    double share = 1 - Limits.HEARTBEAT_JITTER * parts.random().nextDouble();
    schedule(sentMillis + (long) (ttlMillis / 3.0 * share) - timer.nowMillis());
  }

  private void schedule(long delayMillis) {
    next = timer.after(Math.max(0, delayMillis), this::beat);
  }

  static Call keep(String id, String secret) {
    return Call.lease("PUT", Paths.session(id), null).withHeader(Claim.SECRET, secret);
  }

  static long tryMillis(long ttlMillis) {
    return Math.max(Limits.LEASE_TRY_MILLIS_MIN, ttlMillis / 3);
  }

  private void beat() {
    if (!isAlive()) {
      return;
    }
    long sentMillis = timer.nowMillis();
    var unused =
        parts
            .calls()
            .round(keep(id, secret), tryMillis(ttlMillis))
            .whenComplete((answer, failure) -> heard(sentMillis, answer, failure));
  }

  /** Whatever happens to an answer, there is another beat: nobody else would give it. */
  private void heard(long sentMillis, @Nullable Answer answer, @Nullable Throwable failure) {
    if (!isAlive()) {
      return;
    }
    if (answer != null && isEnd(answer)) {
      lose(answer.exception(Outcome.NOT_DONE));
      return;
    }
    synchronized (this) {
      if (end != null) {
        return;
      }
      if (answer != null && answer.isDone()) {
        heard(sentMillis);
        return;
      }
      MusterException why =
          answer != null
              ? answer.exception(Outcome.NOT_DONE)
              : Futures.asMuster(failure == null ? new IllegalStateException() : failure);
      LOG.log(Level.DEBUG, () -> this + " could not be kept alive: " + why.getMessage());
      schedule(backoff.nextMillis(Math.min(why.retryAfterMillis(), ttlMillis / 6)));
    }
  }

  /** Whether a server says that the session is not there, or not this one. */
  static boolean isEnd(Answer answer) {
    return answer.code().equals(MusterException.UNKNOWN_SESSION)
        || answer.code().equals(INVALID_SECRET);
  }

  @Override
  public boolean isAlive() {
    long silentMillis;
    synchronized (this) {
      if (end != null) {
        return false;
      }
      silentMillis = timer.nowMillis() - heardMillis;
    }
    if (silentMillis < ttlMillis) {
      return true;
    }
    lose(
        new MusterException(
            MusterException.UNKNOWN_SESSION,
            this
                + " expired: no heartbeat was acknowledged within its TTL of "
                + ttlMillis
                + " ms"));
    return false;
  }

  /** It is over, for this reason; not if it was before. */
  void lose(MusterException why) {
    List<Mailbox<MusterException>> told;
    synchronized (this) {
      if (end != null) {
        return;
      }
      lost = true;
      end = why;
      told = List.copyOf(lossMailboxes);
    }
    LOG.log(Level.WARNING, this + " was lost, with everything it held: " + why.getMessage());
    over(why);
    told.forEach(Mailbox::signal);
    // What others may wait for: the servers may take it for alive a while longer.
    var unused = delete();
  }

  /** Ends all that hangs on it. Not under the lock: whoever waits may do anything then. */
  private void over(MusterException why) {
    List<Consumer<MusterException>> waiting;
    List<Candidacy> candidacies;
    synchronized (this) {
      if (next != null) {
        next.cancel();
      }
      if (expiry != null) {
        expiry.cancel();
      }
      waiting = List.copyOf(open);
      candidacies = List.copyOf(campaigns.values());
    }
    onEnd.accept(this);
    candidacies.forEach(candidacy -> candidacy.end(why));
    waiting.forEach(waiter -> waiter.accept(why));
  }

  private synchronized @Nullable MusterException loss() {
    return lost ? end : null;
  }

  @Override
  public void onLost(Consumer<MusterException> listener) {
    Mailbox<MusterException> mailbox =
        parts.mailbox(this::loss, (before, why) -> listener.accept(why));
    synchronized (this) {
      lossMailboxes.add(mailbox);
    }
    mailbox.signal();
  }

  /** Fails as soon as the session is over. */
  private <T> CompletableFuture<T> untilTheEnd(CompletableFuture<T> future) {
    Consumer<MusterException> ender = future::completeExceptionally;
    MusterException why;
    synchronized (this) {
      why = end;
      if (why == null) {
        open.add(ender);
      }
    }
    if (why != null) {
      future.completeExceptionally(why);
      return future;
    }
    var unused =
        future.whenComplete(
            (done, failure) -> {
              synchronized (this) {
                open.remove(ender);
              }
            });
    return future;
  }

  // ---- what hangs on it

  @Override
  public Lock lock(String name) {
    return WantedLock.of(this, List.of(name));
  }

  @Override
  public Lock locks(String... names) {
    return WantedLock.of(this, List.of(names));
  }

  @Override
  public Semaphore semaphore(String name) {
    return new WantedPermits(this, name);
  }

  @Override
  public QueueConsumer consumer(String queue) {
    return WantedItem.of(this, queue);
  }

  @Override
  public DoubleBarrier doubleBarrier(String name, int members) {
    return WantedRound.of(this, name, members);
  }

  @Override
  public Membership join(String group, String id, String json) {
    return Membership.join(this, group, id, json);
  }

  @Override
  public Campaign campaign(String election, Proclamation proclamation, CandidateListener listener) {
    demandAlive();
    Claim claim =
        Claim.of(namespace(), Claim.Kind.ELECTION, List.of(election), proclamation.json());
    Candidacy candidacy =
        new Candidacy(
            this, parts, followers, claim, proclamation, listener, () -> forget(election));
    synchronized (this) {
      if (campaigns.putIfAbsent(election, candidacy) != null) {
        throw new IllegalStateException(
            this + " is already a candidate in '" + election + "'; close that campaign first");
      }
    }
    candidacy.begin();
    return candidacy;
  }

  private synchronized void forget(String election) {
    campaigns.remove(election);
  }

  void demandAlive() {
    if (!isAlive()) {
      throw new MusterException(MusterException.UNKNOWN_SESSION, this + " has ended");
    }
  }

  /**
   * Acquires and waits for it.
   *
   * @param max absent for what is not to be waited for
   */
  Optional<Held> acquire(Claim claim, @Nullable Duration max) {
    long maxMillis = max == null ? parts.operationTimeoutMillis() : Waits.millis(max);
    demandAlive();
    holdings.demandMayGet(claim);
    Optional<Held> again = holdings.again(claim).map(tokens -> new Held(this, claim, tokens, null));
    return again.isPresent()
        ? again
        : Futures.join(acquisition(claim, max != null, maxMillis).result());
  }

  /** Begins to acquire. */
  Acquisition acquisition(Claim claim, boolean waits, long maxMillis) {
    Acquisition acquisition = new Acquisition(this, claim, waits, maxMillis, parts);
    var unused = untilTheEnd(acquisition.result());
    acquisition.begin();
    return acquisition;
  }

  /**
   * Sends it until a server has answered, or the session is over: then it fails. For what is safe
   * to repeat at any time.
   */
  CompletableFuture<Answer> persist(Call call) {
    CompletableFuture<Answer> result = untilTheEnd(new CompletableFuture<>());
    persist(signed(call), result);
    return result;
  }

  /** Gives up whatever of it the session has or waits for, though nobody knows which. */
  CompletableFuture<Answer> withdraw(Claim claim) {
    if (claim.kind() != Claim.Kind.QUEUE) {
      return persist(claim.withdraw(id));
    }
    // Of an item, only its token gives it back, which the servers tell again.
    return persist(claim.ask(id, 0, false))
        .thenCompose(
            answer ->
                answer.isDone()
                    ? persist(claim.release(claim.names(), id, Body.of(answer).number("token")))
                    : CompletableFuture.completedFuture(answer));
  }

  private void persist(Call call, CompletableFuture<Answer> result) {
    if (!isAlive() || result.isDone()) {
      return;
    }
    var unused =
        parts
            .calls()
            .call(call, parts.answerMillis(call))
            .whenComplete(
                (answer, failure) -> {
                  if (answer == null) {
                    var unusedPause =
                        timer.after(Limits.BACKOFF_BASE_MILLIS, () -> persist(call, result));
                  } else if (isEnd(answer)) {
                    lose(answer.exception(Outcome.NOT_DONE));
                  } else {
                    result.complete(answer);
                  }
                });
  }

  // ---- the end

  private CompletableFuture<Answer> delete() {
    return parts
        .calls()
        .call(signed(Call.lease("DELETE", Paths.session(id), null)), parts.closeTimeoutMillis());
  }

  /** Ends it; completes in any case. */
  CompletableFuture<Void> closeLater() {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    MusterException why =
        new MusterException(MusterException.UNKNOWN_SESSION, this + " was closed");
    synchronized (this) {
      if (closing != null) {
        return closing;
      }
      closing = closed;
      if (end != null) {
        closed.complete(null);
        return closed;
      }
      end = why;
    }
    over(why);
    var unused =
        delete()
            .whenComplete(
                (answer, failure) -> {
                  if (answer == null) {
                    LOG.log(
                        Level.WARNING, this + " could not be closed and will expire after its TTL");
                  }
                  closed.complete(null);
                });
    return closed;
  }

  @Override
  public void close() {
    CompletableFuture<Void> closed = closeLater();
    Timer.Task timeout = timer.after(parts.closeTimeoutMillis(), () -> closed.complete(null));
    try {
      Futures.join(closed);
    } finally {
      timeout.cancel();
    }
  }

  @Override
  public String toString() {
    return "session " + id;
  }
}
