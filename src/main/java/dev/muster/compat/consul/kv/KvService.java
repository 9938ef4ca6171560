package dev.muster.compat.consul.kv;

import static dev.muster.concurrent.Blocking.await;
import static dev.muster.concurrent.Blocking.awaitUncancellably;
import static dev.muster.concurrent.Blocking.computeOnWorker;

import dev.muster.access.permission.Verb;
import dev.muster.compat.consul.kv.KvOperation.KvVerb;
import dev.muster.config.ParseExecutor;
import dev.muster.config.change.Planner;
import dev.muster.config.item.Configs;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.rollout.CanaryView;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.ReaderTracker;
import dev.muster.service.ServiceOperation;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.config.DeliveryTracker;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.ItemWatches;
import dev.muster.service.config.SecretAccess;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Inputs;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.ContentionException;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
import dev.muster.subscription.ClientSummary.TargetType;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.inject.Singleton;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads, watches and writes configuration items as keys. */
@Singleton
public class KvService {
  private static final String FAILURES = "failures";

  /** Folders with more nodes are listed on a worker. */
  private static final int INLINE_NODES_MAX = 64;

  private final BlockingQueries queries;
  private final OptimisticWriter writer;
  private final SecretAccess secrets;
  private final DeliveryTracker tracker;
  private final ReaderTracker readers;
  private final ItemWatches watches;
  private final Planner planner;

  /** The value of each item's latest unconditional write, while that write is in flight. */
  private final Map<Path, Bytes> valuesInFlight = new ConcurrentHashMap<>();

  KvService(
      BlockingQueries queries,
      OptimisticWriter writer,
      SecretAccess secrets,
      DeliveryTracker tracker,
      ReaderTracker readers,
      Secrets encryption,
      ItemWatches watches) {
    this.watches = watches;
    this.queries = queries;
    this.writer = writer;
    this.secrets = secrets;
    this.tracker = tracker;
    this.readers = readers;
    this.planner = new Planner(encryption);
  }

  /** An operation that caused a rollback, identified by its index in the transaction. */
  public record Failure(int operation, String reason, boolean unknownSession) {}

  /** Returns the operations that caused an error of {@link #transact}; empty for other errors. */
  public static List<Failure> failures(Throwable error) {
    return error instanceof MusterException musterError
            && musterError.members().get(FAILURES) instanceof List<?> all
        ? all.stream().map(Failure.class::cast).toList()
        : List.of();
  }

  static MusterException rolledBack(List<Failure> failures) {
    return new MusterException(ErrorCode.REVISION_CONFLICT, failures.get(0).reason())
        .with(FAILURES, failures);
  }

  /** Reads or watches a key. The list is empty if it does not exist. */
  public Uni<Versioned<List<KvEntry>>> get(
      Call call, String namespace, String key, ReadOptions options) {
    ItemKey id = new ItemKey(namespace, KeyNames.item(key));
    return call.perform(Action.READ, id.address())
        .run(() -> {
          var query = new KeyQuery(call, key, id);
          var read = queries.poll(call, options, WatchPoint.node(query.path), query);
          // ValueReader records a read that does not wait.
          return options.timeout().isZero()
              ? read
              : readers.track(call, TargetType.ITEM, query.path.toString(), true, read);
        });
  }

  private final class KeyQuery implements StateQuery<List<KvEntry>> {
    private final Call call;
    private final String key;
    private final ItemKey id;
    private final Path path;

    KeyQuery(Call call, String key, ItemKey id) {
      this.call = call;
      this.key = key;
      this.id = id;
      this.path = id.path();
    }

    @Override
    public Observation<List<KvEntry>> observe(State state) {
      NamespaceChecks.requireExists(state, id.namespace());
      State view = CanaryView.of(state, id.namespace(), call.caller().recipient());
      var stored = new StoredKey(view, key, id, Configs.asItem(view.tree().find(path)));
      KvEntry entry = stored.entry();
      if (entry == null) {
        return observation(stored.index(), List.of(), List::of);
      }
      long index = entry.modifyIndex();
      return Observation.of(
              index, () -> List.of(new ValueReader(call, secrets, tracker).read(stored, entry)))
          .withFingerprint(() -> fingerprint(1, index))
          .slowIf(cost(stored) > Workers.INLINE_BYTES_MAX);
    }

    @Override
    public List<WatchPoint> dependencies() {
      return List.of(
          WatchPoint.node(KvNodes.LOCKS.path(id.namespace(), id.name())),
          WatchPoint.subtree(Rollouts.path(id.namespace(), id.name())));
    }
  }

  /**
   * Reads or watches the keys with a prefix. Those that the caller may not read are left out.
   *
   * @param clientIndex the index that the caller has, or 0
   */
  public Uni<Versioned<List<KvEntry>>> list(
      Call call, String namespace, String prefix, long clientIndex, ReadOptions options) {
    return poll(
        call, new KeyPrefix(namespace, prefix), clientIndex, options, keys -> read(call, keys));
  }

  /** Like {@link #list}, but returns only names, and so needs no reveal permission. */
  public Uni<Versioned<List<String>>> keys(
      Call call, String namespace, String prefix, long clientIndex, ReadOptions options) {
    return poll(
        call,
        new KeyPrefix(namespace, prefix),
        clientIndex,
        options,
        keys -> keys.stream().map(StoredKey::key).toList());
  }

  /**
   * Applies all operations atomically and returns the entries that they yield. Fails with {@link
   * #failures} if a condition does not hold.
   */
  public Uni<Versioned<List<KvEntry>>> transact(
      Call call, String namespace, List<KvOperation> operations) {
    return authorize(call, namespace, operations)
        .submit(() -> submit(call, namespace, operations), Function.identity());
  }

  /**
   * Deletes the keys with a prefix, in one transaction if possible. If they do not fit into one, or
   * other clients keep writing to the prefix, it deletes the keys that exist now in batches.
   */
  public Uni<Versioned<List<KvEntry>>> deleteTree(Call call, String namespace, String prefix) {
    var operations = List.of(new KvOperation(KvVerb.DELETE_TREE, prefix, Bytes.EMPTY, 0, 0, ""));
    return authorize(call, namespace, operations)
        .runBlocking(() -> {
          try {
            return await(submit(call, namespace, operations));
          } catch (LimitExceededException | ContentionException _) {
            return deleteInBatches(call, new KeyPrefix(namespace, prefix));
          }
        });
  }

  /** Once the first batch is submitted, the others follow even if the client disconnects. */
  private Versioned<List<KvEntry>> deleteInBatches(Call call, KeyPrefix prefix) {
    State state = await(writer.store().linearizable());
    Versioned<List<KvEntry>> result = Versioned.at(state.revision(), List.of());
    for (List<KvOperation> batch : computeOnWorker(() -> planBatches(call, state, prefix))) {
      result = awaitUncancellably(submit(call, prefix.namespace(), batch));
    }
    return result;
  }

  /** Fails on a key that must not be deleted, before any other key is. */
  private List<List<KvOperation>> planBatches(Call call, State state, KeyPrefix prefix) {
    List<StoredKey> keys = prefix.keys(state);
    keys.forEach(key -> prefix.requirePublish(call, key));
    List<List<KvOperation>> batches =
        keys.stream()
            .map(key -> new KvOperation(KvVerb.DELETE, key.key(), Bytes.EMPTY, 0, 0, ""))
            .gather(Gatherers.windowFixed(KvLimits.OPERATIONS_MAX))
            .toList();
    batches.forEach(batch -> begin(call, state, prefix.namespace()).plan(batch, planner));
    return batches;
  }

  private static ServiceOperation authorize(
      Call call, String namespace, List<KvOperation> operations) {
    Limits.requireAtMost("kv.operations", operations.size(), KvLimits.OPERATIONS_MAX, "operations");
    List<KvOperation> writes = operations.stream().filter(each -> each.verb().isWrite()).toList();
    ServiceOperation operation = call.perform(action(writes));
    // Writes come first, because the first permission becomes the subject of the audit event.
    for (KvOperation write : writes) {
      operation.requiring(write.verb().isTree() ? null : Verb.PUBLISH, write.address(namespace));
    }
    for (KvOperation read : operations) {
      if (!read.verb().isWrite()) {
        operation.requiring(read.verb().isTree() ? null : Verb.READ, read.address(namespace));
      }
    }
    operation.requiring(null, Addresses.configs(namespace));
    return operation;
  }

  private CompletableFuture<Versioned<List<KvEntry>>> submit(
      Call call, String namespace, List<KvOperation> operations) {
    String firstItem = KeyNames.item(operations.isEmpty() ? "" : operations.get(0).key());
    Path path = Configs.path(namespace, firstItem);
    KvOperation only = operations.size() == 1 ? operations.get(0) : null;
    boolean setsSmallValue =
        only != null && only.verb().isSet() && !ParseExecutor.isLarge(only.value().length());
    Predicate<State> isSlow =
        state -> !setsSmallValue || planner.isSlowToPublish(state, namespace, firstItem);
    OptimisticWriter writer = this.writer.withStore(call.store());
    Executor workers = Infrastructure.getDefaultWorkerPool();
    if (!operations.stream().allMatch(operation -> operation.verb().ignoresValue())) {
      return writer.run(
          path, isSlow, workers, state -> begin(call, state, namespace).plan(operations, planner));
    }
    Bytes value = only != null && only.verb() == KvVerb.SET ? only.value() : null;
    AtomicBoolean attempted = new AtomicBoolean();
    Function<State, WriteDecision<Versioned<List<KvEntry>>>> decide =
        state -> {
          // Rewriting a key's value must change nothing. The first attempt therefore guards
          // the value that it saw, unless it follows a write of another value.
          boolean overwrite =
              attempted.getAndSet(true) || (value != null && followsOtherValue(path, value));
          return begin(call, state, namespace).overwriting(overwrite).plan(operations, planner);
        };
    return value == null
        ? writer.unconditional().run(path, isSlow, workers, decide)
        : writer
            .unconditional()
            .runPipelined(path, isSlow, workers, decide)
            .whenComplete((result, failure) -> valuesInFlight.remove(path, value));
  }

  private boolean followsOtherValue(Path item, Bytes value) {
    Bytes previous = valuesInFlight.put(item, value);
    return previous != null && !previous.equals(value);
  }

  private KvTransaction begin(Call call, State state, String namespace) {
    NamespaceChecks.requireExists(state, namespace);
    var values = new ValueReader(call, secrets, tracker);
    return new KvTransaction(call, state, namespace, secrets, values);
  }

  private static Action action(List<KvOperation> writes) {
    if (writes.isEmpty()) {
      return Action.READ;
    }
    return writes.stream().anyMatch(write -> write.verb().isSet())
        ? Action.CONFIG_PUT
        : Action.CONFIG_DELETE;
  }

  private <T> Uni<Versioned<T>> poll(
      Call call,
      KeyPrefix prefix,
      long clientIndex,
      ReadOptions options,
      Function<List<StoredKey>, T> render) {
    String namespace = prefix.namespace();
    StateQuery<T> query =
        new StateQuery<>() {
          private volatile Path nearestFolder = prefix.folder();

          @Override
          public Observation<T> observe(State state) {
            NamespaceChecks.requireExists(state, namespace);
            List<StoredKey> all =
                prefix.keys(CanaryView.of(state, namespace, call.caller().recipient()));
            List<StoredKey> readable =
                all.stream().filter(key -> call.isAllowed(Verb.READ, key.id().address())).toList();
            nearestFolder = prefix.nearestFolder(state);
            long index = withRollouts(state, prefix.index(state, all));
            // Without keys there is no fingerprint, so that every new index ends the wait.
            return all.isEmpty()
                ? Observation.of(index, () -> render.apply(all))
                : observation(index, readable, () -> render.apply(readable));
          }

          // A rollout can add and delete keys for its clients, and an aborted one leaves no
          // revision of its own. A client keeps its index through the rollouts of other folders,
          // because Spring refreshes an application for any new index.
          private long withRollouts(State state, long ofKeys) {
            long index = Math.max(ofKeys, Rollouts.lastChanged(state, namespace));
            boolean isCurrent =
                ofKeys <= clientIndex
                    && clientIndex < index
                    && watches.rolloutsBelow(nearestFolder).lastChange() <= clientIndex;
            return isCurrent ? clientIndex : index;
          }

          @Override
          public Inputs furtherInputs() {
            return watches.rolloutsBelow(nearestFolder);
          }

          @Override
          public @Nullable Observation<T> observeInline(State state) {
            Node folder = state.tree().find(prefix.folder());
            Node canaries = state.tree().find(Rollouts.path(namespace));
            return Stream.of(folder, canaries)
                    .allMatch(node -> node == null || node.subtreeNodes() <= INLINE_NODES_MAX)
                ? observe(state)
                : null;
          }

          @Override
          public List<WatchPoint> dependencies() {
            var locks = WatchPoint.subtree(KvNodes.LOCKS.path(namespace));
            return nearestFolder.equals(prefix.folder())
                ? List.of(locks)
                : List.of(locks, WatchPoint.subtree(nearestFolder));
          }
        };
    return call.perform(Action.BROWSE, prefix.address())
        .run(() -> {
          var read = queries.poll(call, options, WatchPoint.subtree(prefix.folder()), query);
          return readers.track(
              call, TargetType.PREFIX, prefix.path(), !options.timeout().isZero(), read);
        });
  }

  /**
   * Creates an observation whose fingerprint keeps a query waiting if only other keys moved the
   * index.
   */
  private static <T> Observation<T> observation(
      long index, List<StoredKey> keys, Supplier<T> value) {
    boolean slow =
        keys.size() > INLINE_NODES_MAX
            || keys.stream().mapToLong(KvService::cost).sum() > Workers.INLINE_BYTES_MAX;
    Supplier<byte[]> fingerprint =
        () -> fingerprint(keys.size(), keys.stream().mapToLong(StoredKey::index).max().orElse(0));
    return Observation.of(index, value).withFingerprint(fingerprint).slowIf(slow);
  }

  /** Any change to a key raises the highest index, and a deletion lowers the count. */
  private static byte[] fingerprint(int keys, long highestIndex) {
    return ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
        .putInt(keys)
        .putLong(highestIndex)
        .array();
  }

  private static long cost(StoredKey key) {
    Node item = Objects.requireNonNull(key.item());
    return ItemMetadata.isSecret(item.attributes()) ? Integer.MAX_VALUE : item.data().length();
  }

  private List<KvEntry> read(Call call, List<StoredKey> keys) {
    return keys.stream().map(new ValueReader(call, secrets, tracker)::read).toList();
  }
}
