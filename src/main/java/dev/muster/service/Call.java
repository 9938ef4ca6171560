package dev.muster.service;

import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.change.AuditedStore;
import dev.muster.config.harm.Harm;
import dev.muster.config.item.Publication;
import dev.muster.config.label.LabelView;
import dev.muster.coordination.sync.Fence;
import dev.muster.coordination.sync.FencedStore;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.discovery.Registrant;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.State;
import dev.muster.store.memory.MemoryAccount;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.ClientIdentity;
import dev.muster.subscription.Library;
import dev.muster.subscription.Protocols;
import io.smallrye.mutiny.Uni;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One request from any protocol. An adapter creates and authenticates it, then passes it to a
 * service, which runs its work through {@link #perform}.
 */
public final class Call {
  private static final String COMMAND_LINE = "muster-cli";

  private final Policy policy;
  private volatile Caller caller;
  private Supplier<Identity> credentials;
  private @Nullable Address auditSubject;
  private @Nullable MemoryAccount memory;
  private String protocol = Protocols.REST;
  private @Nullable String application;
  private boolean isKnownProcess;
  private volatile String declaredAuthor = "";
  private volatile String message = "";
  private List<Fence> fences = List.of();
  private UnaryOperator<Address> checkedAs = UnaryOperator.identity();
  private volatile @Nullable ServiceOperation operation;
  private volatile @Nullable AuditedOperation auditRecord;
  private volatile boolean revealedSecret;
  private @Nullable Reveals reveals;
  private boolean isFromBrowser;
  private volatile boolean filtered;
  private volatile Duration waited = Duration.ZERO;
  private volatile boolean leavesCutOffNode;
  private volatile long reportDelayMillis;
  private @Nullable CallGroup group;
  private boolean isEntry;

  public Call(Policy policy, Caller caller) {
    this.policy = policy;
    this.caller = caller;
    this.credentials = caller::identity;
  }

  /**
   * Sets the caller's identity.
   *
   * @param newCredentials throws if the credentials are invalid; evaluated again after a wait
   */
  public Call authenticate(Supplier<Identity> newCredentials) {
    credentials = newCredentials;
    Caller before = caller;
    caller =
        new Caller(
            credentials.get(),
            before.address(),
            before.userAgent(),
            before.clientId(),
            before.labels());
    return this;
  }

  public Call fromClient(@Nullable String clientId, Map<String, String> labels) {
    Caller before = caller;
    caller = new Caller(before.identity(), before.address(), before.userAgent(), clientId, labels);
    return this;
  }

  /**
   * Marks the caller as a possible process. Adapters of other products' protocols call this; a
   * client of the REST API is a process if it has a name.
   *
   * @param applicationName empty if the request names none
   * @param isKnown whether this request alone shows that the caller is a process, and no script
   */
  public Call fromProcessOf(String applicationName, boolean isKnown) {
    application = applicationName;
    isKnownProcess = isKnown;
    return this;
  }

  /** Returns whether the caller is a process even if it never watches or registers. */
  public boolean isKnownProcess() {
    return isKnownProcess || protocol.equals(Protocols.REST);
  }

  /** Returns the application of {@link #fromProcessOf}, or null. */
  public @Nullable String application() {
    return application;
  }

  /** Marks a request that has the cookie of a sign-in. */
  public Call fromBrowser() {
    isFromBrowser = true;
    return this;
  }

  /**
   * Returns whether the caller is evidently a person. A caller can hide that, so no access may
   * depend on it.
   */
  boolean isInteractive() {
    Caller current = caller;
    return isFromBrowser
        || (protocol.equals(Protocols.REST)
            && current.clientId() == null
            && (current.identity().kind().isPerson() || current.userAgent().equals(COMMAND_LINE)));
  }

  /** Sets the protocol that the request arrived through. The default is the REST API. */
  public Call via(String protocolName) {
    protocol = protocolName;
    return this;
  }

  /** Replaces the User-Agent, for a client that names its library in another header. */
  public Call withUserAgent(String userAgent) {
    Caller before = caller;
    caller =
        new Caller(
            before.identity(), before.address(), userAgent, before.clientId(), before.labels());
    return this;
  }

  /**
   * Sets the memory account that a wait is charged to. If unset, the adapter reserves the memory.
   */
  public Call chargedTo(MemoryAccount account) {
    memory = account;
    return this;
  }

  /** Sets the subject of audit events and rate limits. The default is the operation's address. */
  public Call withAuditSubject(Address subject) {
    auditSubject = subject;
    return this;
  }

  /** Sets the author that the caller declares, and its reason. Either may be empty. */
  public Call attributedTo(String author, String reason) {
    declaredAuthor = author;
    message = reason;
    return this;
  }

  public String declaredAuthor() {
    return declaredAuthor;
  }

  String message() {
    return message;
  }

  /** Makes writes fail unless these locks are still held with the given fencing tokens. */
  public Call fencedBy(List<Fence> tokens) {
    fences = tokens;
    return this;
  }

  /** Checks this call's permissions in a namespace against the roles for the one that owns it. */
  public Call withPermissionsOf(String owner, String namespace) {
    checkedAs =
        address ->
            namespace.equals(Addresses.namespaceOf(address))
                ? Addresses.namespace(
                    owner, address.segments().stream().skip(2).toArray(String[]::new))
                : address;
    return this;
  }

  /** Returns a call of the same caller that has not performed anything yet. */
  public Call copy() {
    Call copy = new Call(policy, caller);
    copy.credentials = credentials;
    copy.memory = memory;
    copy.protocol = protocol;
    copy.isFromBrowser = isFromBrowser;
    return copy;
  }

  void join(CallGroup newGroup) {
    group = newGroup;
  }

  Call entry(CallGroup of) {
    Call entry = copy();
    entry.credentials = () -> caller.identity();
    entry.group = of;
    entry.isEntry = true;
    return entry;
  }

  /** Returns whether this call serves one entry of a request; see {@link CallGroup}. */
  boolean isEntry() {
    return isEntry;
  }

  /** Returns whether an operation in this namespace counts towards its rate limit. */
  boolean countsTowards(String namespace) {
    return group == null || group.countsTowards(namespace);
  }

  /** Takes over the marks of an entry whose result becomes part of this call's response. */
  public void include(Call entry) {
    if (entry.revealedSecret) {
      revealedSecret = true;
    }
    if (entry.filtered) {
      filtered = true;
    }
  }

  /** Audits a request that failed before it reached a service. Does nothing if it reached one. */
  public Uni<Void> reject(Action action, MusterException error) {
    return operation == null ? perform(action).auditFailure(error) : Uni.createFrom().voidItem();
  }

  /** Returns the latest operation, or null if no service has seen this call. */
  public @Nullable ServiceOperation operation() {
    return operation;
  }

  /** Returns the state with the items of the labels that the latest operation addresses. */
  public State view(State state) {
    ServiceOperation current = operation;
    State view = state;
    if (current != null && LabelView.isAnyNeeded(state)) {
      for (Permission permission : current.permissions()) {
        String namespace = Addresses.namespaceOf(permission.resource());
        view = namespace == null ? view : LabelView.of(view, namespace);
      }
    }
    return view;
  }

  /** Returns whether the result may contain a secret, in which case it must not be cached. */
  public boolean hasRevealedSecret() {
    return revealedSecret;
  }

  /** Returns the timeout of the wait that the call entered, or zero if it did not wait. */
  public Duration waited() {
    return waited;
  }

  public Caller caller() {
    return caller;
  }

  public String protocol() {
    return protocol;
  }

  /** Returns the caller as client lists show it. */
  public ClientIdentity client() {
    Caller current = caller;
    return new ClientIdentity(current.clientId(), current.address(), current.userAgent(), protocol);
  }

  /** Returns the caller as it is recorded with the instances that it registers. */
  public Registrant registrant() {
    return new Registrant(
        protocol,
        caller.address(),
        Library.text(caller.userAgent()),
        protocol.equals(Protocols.REST) ? caller.clientId() : null);
  }

  public @Nullable MemoryAccount memory() {
    return memory;
  }

  /** Starts an operation that needs the action's permission on the address. */
  public ServiceOperation perform(Action action, Address resource) {
    return perform(action).requiring(action.verb(), resource);
  }

  /** Starts an operation that needs no permission, such as reading one's own identity. */
  public ServiceOperation perform(Action action) {
    ServiceOperation started = new ServiceOperation(policy, this, action);
    operation = started;
    return started;
  }

  /**
   * Starts reading a list, which needs {@code read} on the collection or on anything in it. The
   * work must filter the list by {@link #visibility}.
   */
  public ServiceOperation list(Address collection) {
    return perform(Action.READ).requiringWithin(Verb.READ, collection);
  }

  /**
   * Returns what the caller may read of a collection, and marks the response if that is not all of
   * it. A long poll must call this whenever it builds a response, because roles can change while it
   * waits.
   */
  public Visibility visibility(Address collection) {
    return visibility(Verb.READ, collection);
  }

  /** Like {@link #visibility(Address)}, for another verb or, if it is null, for any. */
  public Visibility visibility(@Nullable Verb verb, Address collection) {
    if (!waited.isZero()) {
      reauthorize();
    }
    Identity identity = caller.identity();
    Visibility visibility =
        identity == Identity.ANYONE
            ? Visibility.ALL
            : Visibility.of(policy.effectivePermissions(identity), verb, collection);
    if (visibility.isFiltered()) {
      filtered = true;
    }
    return visibility;
  }

  /** Returns whether the caller may not read some entries of a collection. */
  public boolean hides(Address collection) {
    return !isAllowed(Verb.READ, collection)
        && Visibility.of(policy.effectivePermissions(caller.identity()), Verb.READ, collection)
            .isFiltered();
  }

  /** Returns whether the result leaves out what the caller may not see. */
  public boolean isFiltered() {
    return filtered;
  }

  public boolean isAllowed(@Nullable Verb verb, Address resource) {
    return policy.allows(caller.identity(), new Permission(verb, checkedAs.apply(resource)));
  }

  /** Returns whether the verb is allowed on the resource or on anything below it. */
  public boolean isAllowedWithin(Verb verb, Address resource) {
    return policy.allows(caller.identity(), new Permission(verb, checkedAs.apply(resource), true));
  }

  public void require(@Nullable Verb verb, Address resource) {
    require(new Permission(verb, resource));
  }

  void require(Permission needed) {
    policy.require(
        caller.identity(),
        new Permission(needed.verb(), checkedAs.apply(needed.resource()), needed.orBelow()));
  }

  /**
   * Requires a verb on an item that the request did not name. If the caller has no permission on
   * the item, the denial names the namespace's items instead.
   */
  public void requireOnUnnamedItem(Verb verb, String namespace, String item) {
    Address address = Addresses.item(namespace, item);
    require(verb, isAllowed(null, address) ? address : Addresses.configs(namespace));
  }

  /**
   * Returns a check that throws unless the caller may publish the namespace's item of that name.
   */
  public Consumer<String> publishAuthorizer(String namespace) {
    return item -> requireOnUnnamedItem(Verb.PUBLISH, namespace, item);
  }

  /** Checks credentials and permissions again. Either may be revoked while a call waits. */
  public void reauthorize() {
    authenticate(credentials);
    ServiceOperation current = operation;
    if (current != null) {
      current.checkPermissions();
    }
  }

  /** Returns the store to write items through, so that the audit record names them. */
  public ReplicatedStore store() {
    ServiceOperation current = operation;
    return current == null ? policy.store() : current.store();
  }

  /** Returns a writer that uses the call's {@link #store}, and checks its fencing tokens. */
  public <T> T fenced(T writer, Function<ReplicatedStore, T> withStore) {
    for (Fence fence : fences) {
      // The outcome would disclose who holds the lock.
      SyncKey lock = fence.key();
      require(null, Addresses.namespace(lock.namespace(), lock.kind().collection(), lock.name()));
    }
    if (!fences.isEmpty()) {
      return withStore.apply(new FencedStore(store(), fences));
    }
    return store() instanceof AuditedStore audited ? withStore.apply(audited) : writer;
  }

  /** Returns the author to store with a change, such as {@code ann via deploy-token}. */
  public String author() {
    String name = caller.identity().name();
    if (name.isEmpty() || name.equals(declaredAuthor)) {
      return declaredAuthor;
    }
    return declaredAuthor.isEmpty() ? name : declaredAuthor + " via " + name;
  }

  /** Returns the name for a service's history: the author, or else the caller's address. */
  public String actor() {
    return author().isEmpty() ? "a client at " + caller.address() : author();
  }

  /** Returns the validated author and message for a release. */
  public Publication publication() {
    return publication(WriteOptions.NONE);
  }

  public Publication publication(WriteOptions options) {
    Set<Harm> allowed = options.allowedIn(policy.store().local());
    return new Publication(author(), message, options.skipsBake(), allowed).validated();
  }

  /** Adds options that the work has found to the audit event of the latest operation. */
  public void audit(WriteOptions options) {
    ServiceOperation current = operation;
    if (current != null) {
      current.auditing(options);
    }
  }

  /** Creates a record for the replicated audit trail, and adds its details to the audit event. */
  public AuditedOperation recordAuditDetails(
      Action action, String subject, Map<String, String> details) {
    AuditedOperation created =
        new AuditedOperation(
            action.auditName(), subject, author(), message, caller.address(), details);
    auditRecord = created;
    return created;
  }

  /** Marks a result with a secret that is no item, such as a credential. */
  public void markSecretRevealed() {
    var _ = reveals();
  }

  /** Marks a result that may contain the secrets of an item. */
  public void markSecretRevealed(String namespace, String item) {
    reveals().addPermitted(namespace, item);
  }

  /** Marks a result that contains the plain text of an item's stored content. */
  public void markDecrypted(String namespace, String item, Bytes ciphertext) {
    reveals().addDecrypted(namespace, item, ciphertext);
  }

  /** Records that the result has masks in place of the values of the marked secrets. */
  public synchronized void markSecretsMasked() {
    revealedSecret = false;
    if (reveals != null) {
      reveals.markMasked();
    }
  }

  private synchronized Reveals reveals() {
    revealedSecret = true;
    Reveals current = reveals;
    if (current == null) {
      current = new Reveals();
      reveals = current;
    }
    return current;
  }

  /** Returns the secrets that were marked since the last operation ended, or null if none were. */
  synchronized @Nullable Reveals takeReveals() {
    Reveals taken = reveals;
    reveals = null;
    return taken;
  }

  public void markWaited(Duration timeout) {
    waited = timeout;
  }

  public void delayReports(long millis) {
    reportDelayMillis = millis;
  }

  /** Returns how long the caller should hold back its reports of success, or 0. */
  public long reportDelayMillis() {
    return reportDelayMillis;
  }

  /** Records that the caller wants a poll or stream to end when this node is cut off. */
  public void markLeavesCutOffNode() {
    leavesCutOffNode = true;
  }

  public boolean leavesCutOffNode() {
    return leavesCutOffNode;
  }

  Address auditAddressOr(Address defaultAddress) {
    return auditSubject == null ? defaultAddress : auditSubject;
  }

  String auditSubject(Address defaultAddress) {
    AuditedOperation recorded = auditRecord;
    return recorded != null
        ? recorded.subject()
        : String.join("/", auditAddressOr(defaultAddress).segments());
  }

  Map<String, String> auditDetails() {
    AuditedOperation recorded = auditRecord;
    return recorded == null ? Map.of() : recorded.facts();
  }
}
