package dev.muster.service;

import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.audit.AuditEntry;
import dev.muster.audit.AuditOutcome;
import dev.muster.config.change.AuditedStore;
import dev.muster.config.harm.Harm;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a service's work for a call: authorizes, rate-limits, executes and audits, in that order.
 */
public final class ServiceOperation {
  private final Policy policy;
  private final Call call;
  private final Action action;
  private final List<Permission> permissions = new ArrayList<>(1);
  private final AtomicBoolean audited = new AtomicBoolean();

  /** Null unless the action is always audited. */
  private final @Nullable AuditedStore writes;

  private volatile boolean skipsCanary;
  private volatile Set<Harm> allowed = Set.of();
  private volatile Runnable onRecorded = () -> {};

  ServiceOperation(Policy policy, Call call, Action action) {
    this.policy = policy;
    this.call = call;
    this.action = action;
    this.writes =
        action.isAlwaysAudited() ? new AuditedStore(policy.store(), this::auditLateWrite) : null;
  }

  public Action action() {
    return action;
  }

  ReplicatedStore store() {
    return writes == null ? policy.store() : writes;
  }

  public List<Permission> permissions() {
    return Collections.unmodifiableList(permissions);
  }

  public ServiceOperation requiring(@Nullable Verb verb, Address resource) {
    permissions.add(new Permission(verb, resource));
    return this;
  }

  /** Adds a declined canary and the allowed harms to the audit event. */
  public synchronized ServiceOperation auditing(WriteOptions more) {
    skipsCanary = skipsCanary || more.skipsCanary();
    allowed = Harm.union(allowed, more.allowed());
    return this;
  }

  /** Requires the verb on the address or on anything below it. The work checks each entry. */
  public ServiceOperation requiringWithin(Verb verb, Address collection) {
    permissions.add(new Permission(verb, collection, true));
    return this;
  }

  /**
   * Runs the work if the caller is allowed to. The result is held back until its audit event is
   * written. Every failure is a {@link MusterException}.
   */
  public <T> Uni<Versioned<T>> run(Supplier<Uni<Versioned<T>>> work) {
    Uni<Versioned<T>> result =
        Uni.createFrom()
            .<Versioned<T>>deferred(() -> {
              Uni<Void> admitted = admit();
              return admitted == null ? work.get() : admitted.chain(work::get);
            })
            .onItemOrFailure()
            .transformToUni(
                (value, failure) -> failure == null ? succeed(value) : fail(Errors.of(failure)));
    // A write may still be applied after its client has disconnected.
    return action.isAlwaysAudited()
        ? result.onCancellation().call(() -> audit(AuditOutcome.UNKNOWN, null, 0))
        : result;
  }

  /** Like {@link #run}, for work that waits for its steps on a virtual thread. */
  public <T> Uni<Versioned<T>> runBlocking(Supplier<Versioned<T>> work) {
    return run(() -> Workers.blocking(work));
  }

  /** Like {@link #run}, for work that returns a future whose result must be converted. */
  public <R, T> Uni<Versioned<T>> submit(
      Supplier<CompletionStage<R>> work, Function<R, Versioned<T>> convert) {
    return run(() -> Uni.createFrom().completionStage(work).map(convert));
  }

  /**
   * The first half of {@link #run}, for work that several operations share. Throws unless the work
   * may start. Whatever the outcome is, the caller must then {@linkplain #audit audit} it.
   *
   * @return what must complete before the work starts, or null
   */
  public @Nullable Uni<Void> admit() {
    checkPermissions();
    policy.checkRateLimit(call, action, call.auditAddressOr(address()));
    if (action.isAlwaysAudited()) {
      onRecorded = policy.auditLog().expectRecord();
    }
    return needsDefaultNamespace() ? createDefaultNamespace() : null;
  }

  void checkPermissions() {
    for (Permission permission : permissions) {
      call.require(permission);
    }
  }

  /**
   * Returns whether the work uses the namespace {@code default} before it exists. Reading,
   * creating, deleting or restoring the namespace itself is not a use.
   */
  private boolean needsDefaultNamespace() {
    if (!NamespaceNodes.DEFAULT.equals(Addresses.namespaceOf(address()))
        || NamespaceNodes.exists(policy.store().local(), NamespaceNodes.DEFAULT)) {
      return false;
    }
    return switch (action) {
      case NAMESPACE_PUT, NAMESPACE_DELETE, NAMESPACE_RESTORE -> false;
      default ->
          action.countsAsWrite() || !address().equals(Addresses.namespace(NamespaceNodes.DEFAULT));
    };
  }

  /** Creates the namespace. A read continues without it while the cluster accepts no writes. */
  private Uni<Void> createDefaultNamespace() {
    Uni<Void> created = NamespaceChecks.create(policy.store(), NamespaceNodes.DEFAULT);
    if (action.countsAsWrite()) {
      return created;
    }
    return policy.store().status().leader() == null
        ? Uni.createFrom().voidItem()
        : created.onFailure().recoverWithNull();
  }

  private Address address() {
    return permissions.isEmpty() ? Address.ALL : permissions.get(0).resource();
  }

  private <T> Uni<Versioned<T>> succeed(Versioned<T> result) {
    Uni<Void> recorded = audit(result);
    return recorded == null ? Uni.createFrom().item(result) : recorded.replaceWith(result);
  }

  private <T> Uni<T> fail(MusterException cause) {
    MusterException error = Errors.namingFullDisk(cause, policy.store());
    return audit(error).replaceWith(Uni.createFrom().<T>failure(error));
  }

  /** Writes the audit events that a result must wait for. Returns null if it needs none. */
  public @Nullable Uni<Void> audit(Versioned<?> result) {
    Reveals reveals = call.takeReveals();
    if (!action.isAlwaysAudited() && (reveals == null || result.isUnchanged())) {
      return null;
    }
    Uni<Void> done =
        action.isAlwaysAudited()
            ? audit(AuditOutcome.DONE, null, Math.max(0, result.revision()))
            : Uni.createFrom().voidItem();
    return reveals == null ? done : done.call(() -> auditReveal(reveals, result, null));
  }

  /** Writes the audit events that an error must wait for. */
  public Uni<Void> audit(MusterException error) {
    Reveals reveals = call.takeReveals();
    Uni<Void> recorded = auditFailure(error);
    // An error about a secret's content can quote it.
    return reveals != null && outcome(error) == AuditOutcome.FAILED
        ? recorded.call(() -> auditReveal(reveals, Versioned.of(error), error))
        : recorded;
  }

  private Uni<Void> auditReveal(
      Reveals reveals, Versioned<?> result, @Nullable MusterException error) {
    AuditOutcome outcome = error == null ? AuditOutcome.DONE : AuditOutcome.FAILED;
    // A write asks for the permission to reveal so that it can edit a secret, and not to return it.
    List<String> items = action.isAlwaysAudited() ? reveals.decrypted() : reveals.all();
    if (action.isAlwaysAudited() ? items.isEmpty() : isRepeated(reveals, result, outcome)) {
      return Uni.createFrom().voidItem();
    }
    long revision = Math.max(0, result.revision());
    Action recorded = reveals.isMasked() ? Action.SECRET_INSPECT : Action.SECRET_REVEAL;
    return await(record(recorded, outcome, error, revision, items));
  }

  private boolean isRepeated(Reveals reveals, Versioned<?> result, AuditOutcome outcome) {
    // Each comparison of masks may test another guess, although the secret is the same.
    if (call.isInteractive() || reveals.isMasked()) {
      return false;
    }
    String ofItems = reveals.versions(policy.store().local(), result.revision());
    String versions = ofItems.isEmpty() ? subject() + "@" + result.version() : ofItems;
    return policy.repeatedReveals().isRepeated(call.caller(), outcome + "\n" + versions);
  }

  Uni<Void> auditFailure(MusterException error) {
    AuditOutcome outcome = outcome(error);
    // Every browser sends a request without credentials before it signs in.
    boolean denied = outcome == AuditOutcome.REFUSED && error.code() != ErrorCode.TOKEN_NEEDED;
    if (denied) {
      var any = new Permission(null, call.auditAddressOr(Address.ALL));
      policy.refused(call, permissions.isEmpty() ? any : permissions.get(0));
    }
    return denied || action.isAlwaysAudited()
        ? audit(outcome, error, 0)
        : Uni.createFrom().voidItem();
  }

  private static AuditOutcome outcome(MusterException error) {
    return switch (error.code()) {
      case INTERNAL_ERROR, INCOMPLETE_TRANSFER -> AuditOutcome.UNKNOWN;
      case UNAVAILABLE ->
          MusterException.NOT_DONE.equals(error.member(MusterException.OUTCOME))
              ? AuditOutcome.FAILED
              : AuditOutcome.UNKNOWN;
      default ->
          error.status() == 401 || error.status() == 403
              ? AuditOutcome.REFUSED
              : AuditOutcome.FAILED;
    };
  }

  /** Writes the operation's record, unless it has one. */
  private Uni<Void> audit(AuditOutcome outcome, @Nullable MusterException error, long revision) {
    if (audited.getAndSet(true)) {
      onRecorded.run();
      return Uni.createFrom().voidItem();
    }
    // The other outcomes of an error say that nothing has changed.
    AuditOutcome actual =
        error != null && writes != null && writes.hasCommitted() ? AuditOutcome.UNKNOWN : outcome;
    List<String> items = writes == null ? List.of() : writes.itemsForRecord(subject());
    CompletableFuture<Void> written =
        policy.auditLog().shouldRecord(actual, call.caller().address())
            ? record(action, actual, error, revision, items)
            : CompletableFuture.completedFuture(null);
    return await(written.thenRun(onRecorded));
  }

  private void auditLateWrite(long revision, List<String> items) {
    AuditOutcome outcome = revision == 0 ? AuditOutcome.UNKNOWN : AuditOutcome.DONE;
    var _ = record(action, outcome, null, revision, items);
  }

  /** Waits for a copy, because cancellation must not reach the audit log's future. */
  private static Uni<Void> await(CompletableFuture<Void> written) {
    return Workers.resumeOnEventLoop(Uni.createFrom().completionStage(written.copy()));
  }

  private String subject() {
    return call.auditSubject(address());
  }

  private CompletableFuture<Void> record(
      Action recorded,
      AuditOutcome outcome,
      @Nullable MusterException error,
      long revision,
      List<String> items) {
    Caller caller = call.caller();
    Map<String, String> details = new TreeMap<>(call.auditDetails());
    if (skipsCanary) {
      details.put("steps", "none");
    }
    if (!allowed.isEmpty()) {
      details.put("allow", Harm.join(allowed));
    }
    if (outcome == AuditOutcome.REFUSED && error != null) {
      details.put("why", error.detail()); // A denial names permissions, never content.
    }
    Identity identity = caller.identity();
    AuditEntry event =
        new AuditEntry(
            identity.name(),
            identity.kind() == Identity.Kind.ANYONE ? "" : identity.kind().text(),
            call.declaredAuthor(),
            caller.address(),
            recorded.auditName(),
            subject(),
            call.message(),
            outcome,
            error == null ? null : error.code().text(),
            revision,
            details,
            items);
    return policy.auditLog().record(event);
  }
}
