package dev.muster.outbox;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.StandbyNodes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * One webhook's queue and delivery log in one state, stored at {@code /muster/outboxes/{id}}.
 *
 * <p>An outbox is separate from its webhook so that an event needs no guard: if the webhook is
 * deleted concurrently, the event lands in an outbox that the leader then removes.
 */
public record Outbox(State state, Webhook webhook) {
  public static final Path ALL = Path.of("/muster/outboxes");

  /** Further events are counted and dropped. Concurrent writes can exceed this by their number. */
  public static final int PENDING_MAX = 1_000;

  /** Applies to delivered and to failed events separately, so a recovery evicts no failed event. */
  public static final int LOG_ENTRIES_MAX = 100;

  /** The length of a summary or error. Longer text is truncated. */
  public static final int TEXT_LENGTH_MAX = 500;

  private static final String PENDING = "pending";
  private static final String LOG = "log";
  private static final String DROPPED = "dropped";
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * Returns the changes that queue an event for every webhook that subscribes to it, if any. Add
   * them to the transaction that causes the event. They cannot conflict with another write.
   */
  public static List<Change> emit(State state, Notification event) {
    List<String> dormant = StandbyNodes.dormantWebhooks(state, event.namespace());
    return Webhook.list(state, event.namespace()).stream()
        .filter(webhook -> !dormant.contains(webhook.name()))
        .filter(webhook -> webhook.subscribesTo(event.type()))
        .flatMap(webhook -> new Outbox(state, webhook).add(event).stream())
        .toList();
  }

  /** Returns a new value for the {@code webhook-id} header. */
  private static String newMessageId() {
    return "msg_" + UUID.randomUUID().toString().replace("-", "");
  }

  /** Shortens a text to {@link #TEXT_LENGTH_MAX} characters. */
  public static String truncate(String text) {
    return text.codePointCount(0, text.length()) <= TEXT_LENGTH_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, TEXT_LENGTH_MAX - 1)) + "…";
  }

  /** Returns the changes that queue an event or, if the queue is full, count it as dropped. */
  public List<Change> add(Notification event) {
    Path queue = path().child(PENDING);
    return List.of(
        new Change.Ensure(queue, NodeLifetime.persistent()),
        isFull()
            ? new Change.Add(path().child(DROPPED), 1)
            : new Change.Create(
                queue.child("d"),
                Bytes.utf8(JSON.valueToTree(new TreeMap<>(event.data())).toString()),
                Delivery.attributes(newMessageId(), event.type().text(), truncate(event.summary())),
                NodeLifetime.persistent(),
                true));
  }

  /** Returns the changes that store the result of an attempt at the oldest pending delivery. */
  public List<Change> record(Delivery delivery) {
    Path queued = path().child(PENDING).child(delivery.key());
    if (delivery.status() == Delivery.Status.PENDING) {
      return List.of(new Change.SetAttributes(queued, delivery.attributes()));
    }
    Path log = path().child(LOG);
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.Delete(queued));
    changes.add(new Change.Ensure(log, NodeLifetime.persistent()));
    List<Delivery> alike =
        read(children(LOG)).filter(logged -> logged.status() == delivery.status()).toList();
    if (alike.size() >= LOG_ENTRIES_MAX) {
      changes.add(new Change.Delete(logPath(alike.get(0))));
    }
    Bytes data = delivery.status() == Delivery.Status.FAILED ? delivery.data() : Bytes.EMPTY;
    changes.add(new Change.Put(logPath(delivery), data, delivery.attributes()));
    return Collections.unmodifiableList(changes);
  }

  /** Returns the changes that move a failed event from the log to the end of the queue. */
  public List<Change> requeue(Delivery failed) {
    return List.of(
        new Change.Delete(logPath(failed)),
        new Change.Create(
            path().child(PENDING).child("d"),
            failed.data(),
            failed.eventAttributes(),
            NodeLifetime.persistent(),
            true));
  }

  public Path logPath(Delivery delivery) {
    return path().child(LOG).child(delivery.key());
  }

  /** Returns the oldest pending delivery, which is the only one that may be attempted. */
  public @Nullable Delivery next() {
    return read(children(PENDING)).findFirst().orElse(null);
  }

  /** Returns the pending deliveries and then the log, newest first. */
  public Stream<Delivery> newestFirst() {
    return Stream.concat(
        read(children(PENDING).descendingMap()), read(children(LOG).descendingMap()));
  }

  /** Returns the logged events that were given up and not sent again, newest first. */
  public List<Delivery> failed() {
    return read(children(LOG).descendingMap())
        .filter(logged -> logged.status() == Delivery.Status.FAILED)
        .toList();
  }

  /** Returns the latest completed attempt, if any. */
  public Delivery.@Nullable Attempt lastAttempt() {
    return Stream.concat(Stream.ofNullable(next()), read(children(LOG).descendingMap()).limit(1))
        .filter(delivery -> delivery.attempts() > 0)
        .findFirst()
        .map(Delivery::last)
        .orElse(null);
  }

  /** Returns whether the webhook was restored, or got a 410, since it was last saved. */
  public boolean isDisabled() {
    Delivery.Attempt last = lastAttemptWithCurrentSettings();
    return webhook.isRestored() || (last != null && last.httpStatus() == Delivery.Attempt.GONE);
  }

  /** Returns why the last attempt has failed or none is made, or null if all is well. */
  public @Nullable String error() {
    if (webhook.isRestored()) {
      return "It was restored from a backup, and sends nothing until it is saved again.";
    }
    Delivery.Attempt last = lastAttempt();
    return last == null || last.succeeded() ? null : last.error();
  }

  /** Returns the delay that the receiver's latest response asked for, or 0. */
  public long retryAfterMillis() {
    Delivery.Attempt last = lastAttemptWithCurrentSettings();
    return last == null ? 0 : last.retryAfterMillis();
  }

  /** A response from before the settings changed may have come from another receiver. */
  private Delivery.@Nullable Attempt lastAttemptWithCurrentSettings() {
    Delivery.Attempt last = lastAttempt();
    return last != null && last.webhookRevision() == webhook.savedRevision() ? last : null;
  }

  public boolean isFull() {
    return pendingCount() >= PENDING_MAX;
  }

  public int pendingCount() {
    return children(PENDING).size();
  }

  /** Returns how many events have found the queue full since the webhook was created. */
  public long droppedCount() {
    Node counter = state.tree().find(path().child(DROPPED));
    return counter == null ? 0 : Long.parseLong(counter.data().utf8());
  }

  public Path path() {
    return ALL.child(Long.toString(webhook.id()));
  }

  private PSortedMap<String, Node> children(String folder) {
    return state.tree().children(path().child(folder));
  }

  private static Stream<Delivery> read(PSortedMap<String, Node> nodes) {
    return nodes.entrySet().stream().map(node -> Delivery.read(node.getKey(), node.getValue()));
  }
}
