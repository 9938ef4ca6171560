package dev.muster.compat.consul.kv;

import dev.muster.access.permission.Verb;
import dev.muster.compat.consul.kv.KvOperation.KvVerb;
import dev.muster.config.change.Planner;
import dev.muster.config.item.Content;
import dev.muster.config.secret.SecretException;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.config.SecretAccess;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.WriteDecision;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates operations against one state. Each sees the effects of those before it. Only the net
 * change to each key is written, guarded by everything that was read unless {@link #overwriting}.
 */
final class KvTransaction {
  /** A placeholder for the transaction's own revision, which is known only after the commit. */
  private static final long PENDING = Long.MIN_VALUE;

  private final Call call;
  private final State state;
  private final String namespace;
  private final SecretAccess secrets;
  private final ValueReader values;
  private final KeyWrites writes;
  private final NavigableMap<String, Draft> drafts = new TreeMap<>(KeyPrefix.ORDER);
  private final List<KvEntry> results = new ArrayList<>();
  private boolean overwriting;

  /** A key's state after the operations evaluated so far. */
  private static final class Draft {
    final StoredKey stored;
    final @Nullable KvEntry storedEntry;
    @Nullable KvEntry entry;
    boolean written;

    /** Whether the transaction publishes or deletes the item, which the planner then guards. */
    boolean changesItem;

    Draft(StoredKey stored) {
      this.stored = stored;
      this.storedEntry = stored.entry();
      this.entry = storedEntry;
    }

    /** Sets the entry, or deletes the key if it is null. */
    void write(@Nullable KvEntry after) {
      entry = after;
      written = true;
    }
  }

  KvTransaction(
      Call call, State state, String namespace, SecretAccess secrets, ValueReader values) {
    this.call = call;
    this.state = state;
    this.namespace = namespace;
    this.secrets = secrets;
    this.values = values;
    this.writes = new KeyWrites(state, namespace);
  }

  /**
   * Sets whether the operations ignore the previous values of their keys. The planner's guards are
   * then enough for the items that change, and concurrent writes of other values do not conflict.
   */
  KvTransaction overwriting(boolean ignoresValue) {
    overwriting = ignoresValue;
    return this;
  }

  WriteDecision<Versioned<List<KvEntry>>> plan(List<KvOperation> operations, Planner planner) {
    List<KvService.Failure> failures = new ArrayList<>();
    for (int i = 0; i < operations.size(); i++) {
      KvOperation operation = operations.get(i);
      String unknownSession = operation.verb() == KvVerb.LOCK ? checkSession(operation) : null;
      String failure = unknownSession != null ? unknownSession : apply(operation);
      if (failure != null) {
        failures.add(new KvService.Failure(i, failure, unknownSession != null));
      }
    }
    if (!failures.isEmpty()) {
      throw KvService.rolledBack(failures);
    }
    Set<String> unchanged = write();
    return writes.isEmpty()
        ? new WriteDecision.Return<>(resultsAt(state.revision(), unchanged))
        : writes.build(planner, call.publication(), done -> resultsAt(done.revision(), unchanged));
  }

  private @Nullable String checkSession(KvOperation operation) {
    return KvSession.findLive(state, namespace, operation.session()) == null
        ? "invalid session \"" + operation.session() + "\""
        : null;
  }

  /**
   * Applies one operation. Returns null on success, or else the failure message, which Consul's
   * clients match on.
   */
  private @Nullable String apply(KvOperation operation) {
    if (operation.verb().isTree()) {
      applyToTree(operation);
      return null;
    }
    Draft draft = draft(operation.key());
    String failure = check(operation, draft);
    if (failure != null) {
      return failure.replace("%key", "\"" + operation.key() + "\"");
    }
    switch (operation.verb()) {
      case SET, CAS, LOCK, UNLOCK -> set(operation, draft);
      case DELETE, DELETE_CAS -> draft.write(null);
      case GET, GET_OR_EMPTY -> results.add(read(draft));
      case CHECK_INDEX, CHECK_SESSION ->
          results.add(Objects.requireNonNull(draft.entry).withValue(Bytes.EMPTY));
      default -> {}
    }
    return null;
  }

  private @Nullable String check(KvOperation operation, Draft draft) {
    KvEntry entry = draft.entry;
    boolean exists = entry != null;
    long index = entry == null ? 0 : entry.modifyIndex();
    String holder = entry == null ? "" : entry.session();
    boolean hasIndex = index == operation.index() && index != PENDING;
    boolean holds = holder.equals(operation.session());
    return switch (operation.verb()) {
      case CAS -> hasIndex ? null : "failed to set key %key, index is stale";
      case DELETE_CAS -> hasIndex || !exists ? null : "failed to delete key %key, index is stale";
      case LOCK -> {
        if (!holds && !holder.isEmpty()) {
          yield "failed to lock key %key, lock is already held";
        }
        String item = draft.stored.id().name();
        writes.require(List.of(new Guard.Absent(KvNodes.LOCK_DELAYS.path(namespace, item))));
        yield KvNodes.LOCK_DELAYS.find(state, namespace, item) == null
            ? null
            : "failed to lock key %key due to lock delay";
      }
      case UNLOCK ->
          holds && !holder.isEmpty()
              ? null
              : "failed to unlock key %key, lock isn't held, or is held by another session";
      case GET -> exists ? null : "key %key doesn't exist";
      case CHECK_NOT_EXISTS -> exists ? "key %key exists" : null;
      case CHECK_INDEX -> {
        if (!exists) {
          yield "failed to check index, key %key doesn't exist";
        }
        yield hasIndex
            ? null
            : "failed index check for key %key, current modify index "
                + (index == PENDING ? state.revision() + 1 : index)
                + " != "
                + Long.toUnsignedString(operation.index());
      }
      case CHECK_SESSION -> {
        if (!exists) {
          yield "failed to check session, key %key doesn't exist";
        }
        yield holds
            ? null
            : "failed session check for key %key, current session \""
                + holder
                + "\" != \""
                + operation.session()
                + "\"";
      }
      default -> null;
    };
  }

  private void applyToTree(KvOperation operation) {
    KeyPrefix prefix = new KeyPrefix(namespace, operation.key());
    writes.require(List.of(prefix.unchanged(state)));
    prefix.keys(state).forEach(stored -> draft(stored.key()));
    for (Draft draft : drafts.tailMap(operation.key(), true).values()) {
      if (!draft.stored.key().startsWith(operation.key())) {
        break;
      }
      if (operation.verb() == KvVerb.DELETE_TREE) {
        prefix.requirePublish(call, draft.stored);
        draft.write(null);
      } else if (draft.entry != null && call.isAllowed(Verb.READ, draft.stored.id().address())) {
        results.add(read(draft));
      }
    }
  }

  private Draft draft(String key) {
    Draft draft = drafts.computeIfAbsent(key, k -> new Draft(StoredKey.find(state, namespace, k)));
    Limits.requireAtMost("kv.transaction", drafts.size(), KvLimits.TRANSACTION_KEYS_MAX, "keys");
    return draft;
  }

  private KvEntry read(Draft draft) {
    if (draft.entry == null) {
      return new KvEntry(draft.stored.key(), Bytes.EMPTY, 0, "", 0, 0, 0);
    }
    return draft.written ? values.countBytes(draft.entry) : values.read(draft.stored);
  }

  private void set(KvOperation operation, Draft draft) {
    KvEntry before = draft.entry;
    String holder = before == null ? "" : before.session();
    String session =
        switch (operation.verb()) {
          case LOCK -> operation.session();
          case UNLOCK -> "";
          default -> holder;
        };
    // As in Consul, a plain write keeps the holder but resets the lock index.
    boolean plain = operation.verb() == KvVerb.SET || operation.verb() == KvVerb.CAS;
    boolean acquires = holder.isEmpty() && !session.isEmpty();
    // Recreating a key that this transaction deleted replaces the item, which keeps its node.
    Node node = state.tree().find(draft.stored.id().path());
    KvEntry after =
        new KvEntry(
            operation.key(),
            operation.value(),
            operation.flags(),
            session,
            (before == null || plain ? 0 : before.lockIndex()) + (acquires ? 1 : 0),
            node == null ? PENDING : node.stat().createdRevision(),
            PENDING);
    draft.write(after);
    results.add(after.withValue(Bytes.EMPTY));
  }

  /** Adds the net changes, and returns the keys whose writes changed nothing. */
  private Set<String> write() {
    for (Draft draft : drafts.values()) {
      if (draft.entry == null && draft.stored.item() != null) {
        writes.delete(draft.stored);
        draft.changesItem = true;
      }
    }
    Set<String> unchanged = new HashSet<>();
    for (Draft draft : drafts.values()) {
      if (draft.written && draft.entry != null && !put(draft, draft.entry)) {
        unchanged.add(draft.stored.key());
      }
      writes.require(
          overwriting && draft.changesItem
              ? draft.stored.lockUnchanged()
              : draft.stored.unchanged());
    }
    return unchanged;
  }

  /** Returns whether anything changes. */
  private boolean put(Draft draft, KvEntry after) {
    StoredKey stored = draft.stored;
    KvEntry before = draft.storedEntry;
    draft.changesItem =
        before == null || before.flags() != after.flags() || !hasValue(stored, after.value());
    if (draft.changesItem) {
      writes.put(stored, after.value(), after.flags());
    }
    boolean locks =
        before == null
            ? after.lockIndex() > 0 || stored.lockNode() != null
            : before.lockIndex() != after.lockIndex() || !before.session().equals(after.session());
    if (locks) {
      writes.setLock(stored, after.session(), after.lockIndex());
    }
    return draft.changesItem || locks;
  }

  /**
   * Returns whether the key already has the value. Without the reveal permission a secret always
   * differs, so that it cannot be guessed.
   */
  private boolean hasValue(StoredKey stored, Bytes value) {
    Content content = Content.of(Objects.requireNonNull(stored.item()));
    try {
      return secrets.hasValue(call, state, stored.id(), content, value);
    } catch (SecretException unreadable) {
      return false;
    }
  }

  private Versioned<List<KvEntry>> resultsAt(long revision, Set<String> unchanged) {
    List<KvEntry> resolved = new ArrayList<>();
    for (KvEntry entry : results) {
      long modified =
          unchanged.contains(entry.key()) ? draft(entry.key()).stored.index() : revision;
      resolved.add(
          entry.withIndexes(
              entry.createIndex() == PENDING ? revision : entry.createIndex(),
              entry.modifyIndex() == PENDING ? modified : entry.modifyIndex()));
    }
    return Versioned.at(revision, resolved);
  }
}
