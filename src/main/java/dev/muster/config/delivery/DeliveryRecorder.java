package dev.muster.config.delivery;

import dev.muster.config.ConfigLimits;
import dev.muster.config.Outcome;
import dev.muster.config.Writes;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.UnavailableException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes down what this node knows of deliveries, into {@link Deliveries}. What comes within a
 * moment is written at once: a release reaches thousands of clients in a second, and all of them
 * say something. All methods return at once, from any thread.
 */
public final class DeliveryRecorder implements AutoCloseable {
  /** How long what clients say waits for what others say of the same item. */
  static final long SAID_MILLIS = 50;

  /** The same for what nobody waits for; of a node that is killed, so much is not known. */
  static final long SENT_MILLIS = 500;

  /** Polls wait for a minute at most. */
  public static final long TURN_MILLIS = 120_000;

  private static final long RETRY_MILLIS = 1_000;

  /** A client that starts is sent all of its items: they are written one after the other. */
  private static final int ITEMS_AT_ONCE_MAX = 8;

  /** Runs a task later, where it may take some milliseconds. */
  @FunctionalInterface
  public interface Timer {
    void run(Runnable task, long delayMillis);
  }

  /** In place of a client's reason. */
  private static final String WITHHELD =
      "The reason is not stored because it may contain a secret.";

  private final Ledger ledger;
  private final String node;
  private final LongSupplier clockMillis;
  private final Timer timer;
  private final Runnable end;

  /** What is to be written. Guarded by this, with all below. */
  private final Map<Item, Draft> drafts = new HashMap<>();

  /** Items whose turn to be written has come, while others are. */
  private final Set<Item> due = new LinkedHashSet<>();

  private int waiting;
  private int writing;

  /** Nothing is added any more. */
  private boolean isOver;

  private final CompletableFuture<Void> finished = new CompletableFuture<>();

  /** What is to be looked up before it is noted. */
  private final AtomicInteger renewing = new AtomicInteger();

  /** What clients were sent last that ask again and again, without saying what they have. */
  private final Map<Recipient, DeliveryRecord> sent =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Recipient, DeliveryRecord> eldest) {
          return size() > ConfigLimits.DELIVERIES_REMEMBERED_MAX;
        }
      };

  /**
   * Notes with a thread of their own.
   *
   * @param node this node's name: no other writes where it does
   * @param clockMillis the clock that entries are stamped with
   */
  public static DeliveryRecorder open(Ledger ledger, String node, LongSupplier clockMillis) {
    ScheduledThreadPoolExecutor thread =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread created = new Thread(task, "muster-deliveries");
              created.setDaemon(true);
              return created;
            },
            new ThreadPoolExecutor.DiscardPolicy());
    Timer timer =
        (task, delayMillis) -> {
          var unused = thread.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        };
    return new DeliveryRecorder(ledger, node, clockMillis, timer, thread::shutdownNow);
  }

  public DeliveryRecorder(
      Ledger ledger, String node, LongSupplier clockMillis, Timer timer, Runnable end) {
    this.ledger = ledger;
    this.node = node;
    this.clockMillis = clockMillis;
    this.timer = timer;
    this.end = end;
  }

  private record Item(String namespace, String name) {}

  private record Recipient(Item item, String client) {}

  /**
   * @param told by what came of writing it; absent if nobody waits for that
   */
  private record Line(DeliveryRecord word, @Nullable CompletableFuture<Outcome> told) {}

  private static final class Draft {
    private final Deque<Line> lines = new ArrayDeque<>();
    private long dueMillis = Long.MAX_VALUE;
    private boolean isWriting;
  }

  /**
   * A client is sent a content.
   *
   * @param had the revision that the client says it has; 0 if it says nothing
   */
  public void sent(String namespace, String item, String client, long had, long revision) {
    Recipient recipient = new Recipient(new Item(namespace, item), client);
    if (had != 0 || !isNoted(recipient, revision)) {
      note(
          recipient,
          new DeliveryRecord(client, revision, Result.RECEIVED, "", clockMillis.getAsLong()));
    }
  }

  private synchronized boolean isNoted(Recipient recipient, long revision) {
    DeliveryRecord before = sent.get(recipient);
    return before != null
        && before.revision() == revision
        && clockMillis.getAsLong() - before.millis() < ConfigLimits.DELIVERIES_KEPT_MILLIS / 2;
  }

  private void note(Recipient recipient, DeliveryRecord word) {
    synchronized (this) {
      // What clients say themselves has as much room again.
      if (!add(recipient.item, new Line(word, null), ConfigLimits.DELIVERIES_WAITING_MAX / 2)) {
        return;
      }
      sent.put(recipient, word);
    }
    writeWithin(recipient.item, SENT_MILLIS);
  }

  /**
   * A client says that it has a revision: what is known of that stays known. Not if the item never
   * had it, as after a backup was restored.
   */
  public void has(String namespace, String item, String client, long revision) {
    Recipient recipient = new Recipient(new Item(namespace, item), client);
    if (isNoted(recipient, revision)) {
      return;
    }
    if (renewing.incrementAndGet() > ConfigLimits.DELIVERIES_WAITING_MAX) {
      renewing.decrementAndGet(); // it says so again
      return;
    }
    // To look it up may take milliseconds.
    timer.run(
        () -> {
          renewing.decrementAndGet();
          renew(recipient, revision);
        },
        0);
  }

  private void renew(Recipient recipient, long revision) {
    State state = ledger.local();
    Item item = recipient.item;
    if (isNoted(recipient, revision)
        || Deliveries.refusal(state, item.namespace, item.name, revision) != null) {
      return;
    }
    long now = clockMillis.getAsLong();
    DeliveryRecord received =
        new DeliveryRecord(recipient.client, revision, Result.RECEIVED, "", now);
    note(
        recipient,
        Deliveries.of(state, item.namespace, item.name, revision).stream()
            .filter(word -> word.client().equals(recipient.client))
            .findFirst()
            .map(word -> word.at(now))
            .orElse(received));
  }

  /**
   * Whether it is this client's turn to be noted with what it has, though nothing new was sent to
   * it: twice within the time for which that is known, each at a time of its own. Who asks once
   * within {@link #TURN_MILLIS} does not miss it.
   */
  public boolean isTurnOf(String client) {
    long period = ConfigLimits.DELIVERIES_KEPT_MILLIS / 2;
    return Math.floorMod(clockMillis.getAsLong() + client.hashCode() * 1_009L, period)
        < TURN_MILLIS;
  }

  /**
   * A client says that it has applied a revision, or why it could not.
   *
   * @param failure shortened, if it is long, and not kept, if it may quote a secret; absent if the
   *     client has applied the revision
   * @return ends when that is written, and known on all nodes; or refused, if the item never had
   *     such a revision
   */
  public CompletableFuture<Outcome> said(
      String namespace, String item, String client, long revision, @Nullable String failure) {
    if (Deliveries.refusal(ledger.local(), namespace, item, revision) == null) {
      return note(namespace, item, client, revision, failure);
    }
    // The node that gave it to the client may be ahead of this one.
    return ledger
        .fresh()
        .thenCompose(
            fresh -> {
              Outcome refused = Deliveries.refusal(fresh, namespace, item, revision);
              return refused == null
                  ? note(namespace, item, client, revision, failure)
                  : CompletableFuture.completedFuture(refused);
            });
  }

  private CompletableFuture<Outcome> note(
      String namespace, String item, String client, long revision, @Nullable String failure) {
    CompletableFuture<Outcome> told = new CompletableFuture<>();
    boolean isKept = failure == null || !Deliveries.mayQuoteSecret(ledger.local(), namespace, item);
    DeliveryRecord word =
        DeliveryRecord.of(client, revision, isKept ? failure : WITHHELD, clockMillis.getAsLong());
    Item about = new Item(namespace, item);
    if (add(about, new Line(word, told), ConfigLimits.DELIVERIES_WAITING_MAX)) {
      writeWithin(about, SAID_MILLIS);
    } else {
      told.completeExceptionally(
          notDone("This node is overloaded or shutting down. Send the report again."));
    }
    return told;
  }

  private static UnavailableException notDone(String why) {
    return new UnavailableException(UnavailableException.Outcome.NOT_DONE, why);
  }

  /** How much is not written yet. */
  public synchronized int waiting() {
    return waiting;
  }

  /** Whether there was room for it. */
  private synchronized boolean add(Item item, Line line, int waitingMax) {
    if (isOver || waiting >= waitingMax) {
      return false;
    }
    waiting++;
    drafts.computeIfAbsent(item, absent -> new Draft()).lines.add(line);
    return true;
  }

  /**
   * Writes what waits without waiting for more, and takes nothing after it.
   *
   * @return ends when all is written; not before there is a leader
   */
  public CompletableFuture<Void> finish() {
    List<Item> left;
    synchronized (this) {
      isOver = true;
      left = List.copyOf(drafts.keySet());
    }
    if (left.isEmpty()) {
      finished.complete(null);
    }
    left.forEach(this::write);
    return finished;
  }

  /** Ends what waits: of what was only sent, nobody is told. */
  @Override
  public void close() {
    end.run();
    List<Line> left = new ArrayList<>();
    synchronized (this) {
      isOver = true;
      drafts.values().forEach(draft -> left.addAll(draft.lines));
      drafts.clear();
    }
    for (Line line : left) {
      if (line.told != null) {
        line.told.completeExceptionally(notDone("This node is shutting down."));
      }
    }
  }

  private void writeWithin(Item item, long delayMillis) {
    synchronized (this) {
      Draft draft = drafts.get(item);
      long due = clockMillis.getAsLong() + delayMillis;
      if (draft == null || draft.isWriting || draft.dueMillis <= due) {
        return;
      }
      draft.dueMillis = due;
    }
    timer.run(() -> write(item), delayMillis);
  }

  private void write(Item item) {
    List<Line> lines = new ArrayList<>();
    synchronized (this) {
      Draft draft = drafts.get(item);
      if (draft == null || draft.isWriting) {
        return;
      }
      if (writing >= ITEMS_AT_ONCE_MAX) {
        due.add(item);
        return;
      }
      writing++;
      draft.isWriting = true;
      draft.dueMillis = Long.MAX_VALUE;
      while (lines.size() < ConfigLimits.DELIVERIES_AT_ONCE_MAX && !draft.lines.isEmpty()) {
        lines.add(draft.lines.remove());
      }
    }
    List<DeliveryRecord> words = lines.stream().map(Line::word).toList();
    var unused =
        CompletableFuture.completedFuture(words)
            .thenCompose(said -> Writes.run(ledger, state -> add(state, item, said)))
            .whenComplete((outcome, failure) -> written(item, lines, outcome, failure));
  }

  private Writes.Decision add(State state, Item item, List<DeliveryRecord> words) {
    return DeliveryPages.add(
        state,
        ledger.capacityBytes(),
        item.namespace,
        item.name,
        node,
        words,
        clockMillis.getAsLong());
  }

  private void written(
      Item item, List<Line> lines, @Nullable Outcome outcome, @Nullable Throwable failure) {
    boolean isToRepeat =
        failure != null
            && (failure instanceof UnavailableException
                || failure.getCause() instanceof UnavailableException);
    boolean isLeft;
    boolean isLast;
    Item next = null;
    synchronized (this) {
      writing--;
      if (!due.isEmpty()) {
        next = due.iterator().next();
        due.remove(next);
      }
      Draft draft = drafts.computeIfAbsent(item, closed -> new Draft());
      draft.isWriting = false;
      for (int i = lines.size() - 1; i >= 0; i--) {
        if (isToRepeat && lines.get(i).told == null) {
          draft.lines.addFirst(lines.get(i));
        } else {
          waiting--;
        }
      }
      isLeft = !draft.lines.isEmpty();
      if (!isLeft) {
        drafts.remove(item);
      }
      isLast = isOver && drafts.isEmpty();
    }
    if (isLeft) {
      writeWithin(item, isToRepeat ? RETRY_MILLIS : SAID_MILLIS);
    }
    if (next != null) {
      write(next);
    }
    for (Line line : lines) {
      if (line.told != null && failure != null) {
        line.told.completeExceptionally(failure);
      } else if (line.told != null) {
        line.told.complete(outcome);
      }
    }
    if (isLast) {
      finished.complete(null);
    }
  }
}
