package dev.muster.subscription;

import dev.muster.store.core.Path;
import dev.muster.store.replicated.AllNodes;
import dev.muster.store.replicated.AllNodes.Answers;
import dev.muster.store.replicated.Peers;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.ListenerWire.Question;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;

/**
 * Who follows configuration, and which clients there are, on all nodes. Each node looks through its
 * own, on a thread for that; what one does not answer is missing, and said to be. Methods return at
 * once, from any thread; futures end well, on threads that must not wait.
 */
public final class ClusterListeners implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger(ClusterListeners.class);

  /** How long a node may take. */
  private static final long ANSWER_MILLIS = 2_000;

  private static final long TICK_MILLIS = 1_000;

  private static final SortedSet<String> NOBODY = Collections.emptySortedSet();

  private final ReplicatedStore store;
  private final Peers peers;
  private final AllNodes nodes;
  private final Listeners own;
  private final Subscribers subscribers;
  private final Items items;
  private final LongSupplier clockMillis;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread created = new Thread(task, "muster-listeners");
            created.setDaemon(true);
            return created;
          });

  /**
   * @param clockMillis one that never goes back; that of the others, too
   */
  public ClusterListeners(
      ReplicatedStore store,
      Peers peers,
      Listeners own,
      Subscribers subscribers,
      Items items,
      LongSupplier clockMillis) {
    this.store = store;
    this.peers = peers;
    this.nodes = new AllNodes(store, peers, Peers.Topic.LISTENERS);
    this.own = own;
    this.subscribers = subscribers;
    this.items = items;
    this.clockMillis = clockMillis;
  }

  /** Answers, from now on, what other nodes ask. */
  public void listen() {
    peers.onQuestion(Peers.Topic.LISTENERS, this::answer);
  }

  /** Forgets, from now on, who is gone, and tells other nodes who has come. */
  public void start() {
    var unused =
        thread.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  void tick() {
    try {
      own.forget();
      tellArrived();
    } catch (Throwable unexpected) { // an Error too: what is scheduled would not run again
      LOG.error("Failed to remove expired listeners; retrying", unexpected);
    }
  }

  /**
   * Other nodes forget what these clients have left there: behind a load balancer each poll may
   * come to another node, and each would go on to show what the client had long ago. A node that is
   * not reached forgets by itself, later.
   */
  private void tellArrived() {
    List<String> names = own.arrived();
    for (int i = 0; i < names.size(); i += ListenerWire.NAMES_MAX) {
      byte[] question =
          ListenerWire.encode(
              new Question.Arrived(
                  names.subList(i, Math.min(names.size(), i + ListenerWire.NAMES_MAX))));
      SortedSet<String> others = nodes.all();
      others.remove(peers.self());
      var unused = nodes.ask(others, question, ANSWER_MILLIS);
    }
  }

  private CompletableFuture<byte[]> answer(byte[] bytes) {
    Question question = ListenerWire.question(bytes);
    if (question instanceof Question.Arrived arrived) {
      return CompletableFuture.supplyAsync(
          () -> {
            own.areElsewhere(arrived.clients());
            return new byte[0];
          },
          thread);
    }
    long askedAt = clockMillis.getAsLong();
    // What the asker has seen to be there, nobody shall pass for having because this node lags.
    return store
        .at(question.revision())
        .thenApplyAsync(
            state -> {
              long now = clockMillis.getAsLong();
              if (now - askedAt >= ANSWER_MILLIS) {
                throw new IllegalStateException("The request timed out before it was processed.");
              }
              return answer(question, new Present(state, items, now, peers.self()));
            },
            thread);
  }

  private byte[] answer(Question question, Present present) {
    if (question instanceof Question.OfItem ofItem) {
      return ListenerWire.encode(
          ItemListeners.of(own, present, ofItem.path(), ofItem.max(), NOBODY));
    }
    if (question instanceof Question.Listened listened) {
      return ListenerWire.encode(ListenedPage.of(own, present, listened.wish(), NOBODY));
    }
    Client.Wish wish = ((Question.OfClients) question).wish();
    return ListenerWire.encode(Clients.of(own, subscribers, present, wish, NOBODY));
  }

  // ---- asking all

  /** Those who follow an item, furthest behind first. */
  public CompletableFuture<ItemListeners> ofItem(Path item, int max) {
    String path = item.toString();
    return ask(new Question.OfItem(path, max, newest()))
        .thenApply(
            answers ->
                ItemListeners.merged(
                    read(answers, (node, bytes) -> ListenerWire.ofItem(bytes, node)),
                    max,
                    answers.silent()));
  }

  /** What is listened to. */
  public CompletableFuture<ListenedPage> listened(ListenedPage.Wish wish) {
    return ask(new Question.Listened(wish, newest()))
        .thenApply(
            answers ->
                ListenedPage.merged(
                    read(answers, (node, bytes) -> ListenerWire.page(bytes)),
                    wish.limit(),
                    answers.silent()));
  }

  /** Clients with all that they follow, furthest behind first. */
  public CompletableFuture<Clients> clients(Client.Wish wish) {
    return ask(new Question.OfClients(wish, newest()))
        .thenApply(
            answers ->
                Clients.merged(
                    read(answers, (node, bytes) -> ListenerWire.clients(bytes, node)),
                    wish.limit(),
                    answers.silent()));
  }

  private long newest() {
    return store.local().revision();
  }

  private CompletableFuture<Answers> ask(Question question) {
    return nodes.ask(nodes.all(), ListenerWire.encode(question), ANSWER_MILLIS);
  }

  private interface Reader<T> {
    T read(String node, byte[] answer);
  }

  private static <T> List<T> read(Answers answers, Reader<T> reader) {
    return answers.byNode().entrySet().stream()
        .map(each -> reader.read(each.getKey(), each.getValue()))
        .toList();
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
