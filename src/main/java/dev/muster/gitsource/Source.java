package dev.muster.gitsource;

import static dev.muster.config.JsonRecords.decode;
import static dev.muster.config.JsonRecords.encode;

import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.Backlog.FoundCommit;
import dev.muster.config.change.source.BacklogUpdate;
import dev.muster.config.history.Origin;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.secret.Credentials;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.git.Commit;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A namespace's source in one state. The node {@code /muster/sources/{namespace}} holds the {@link
 * Definition}. Its children are {@code trigger}, whose change asks the leader to sync, {@code
 * status}, the {@link Backlog} as {@code backlog}, each {@link Allowance} in {@code allowances},
 * the warnings of its {@link LabelNamespaces} as {@code labels}, the {@link Fingerprints} of the
 * status's commits as {@code tree-{id}}, and their encrypted {@code key}.
 */
public record Source(String namespace, Node node) {
  static final String CREDENTIAL = "source/credential";
  static final String WEBHOOK_SECRET = "source/webhook-secret";

  private static final String STATUS = "status";
  private static final String TRIGGER = "trigger";
  private static final String LABELS = "labels";
  private static final String TREE = "tree-";
  private static final String KEY = "key";
  static final String KEY_OWNER = "source/fingerprint-key";
  private static final String REAPPLY = "reapply";

  /**
   * The settings and the encrypted credentials, which are empty if unset.
   *
   * @param credential the HTTP token or the SSH key of the first repository
   * @param credentials those of the further repositories, by name
   * @param owner the namespace that has created this one for a label, or empty. Its source holds
   *     the credentials.
   */
  public record Definition(
      SourceSettings settings,
      String credential,
      String webhookSecret,
      Map<String, String> credentials,
      String owner) {
    public Definition { // Stored JSON may omit these.
      credentials = Objects.requireNonNullElse(credentials, Map.of());
      owner = Objects.requireNonNullElse(owner, "");
    }

    public String credentialOf(SourceRepository repository) {
      return repository.name().isEmpty()
          ? credential
          : credentials.getOrDefault(repository.name(), "");
    }
  }

  public static @Nullable Source find(State state, String namespace) {
    Node node = state.tree().find(NamespaceNodes.source(namespace));
    return node == null ? null : new Source(namespace, node);
  }

  /** Returns the source, or fails with {@link ErrorCode#UNKNOWN_SOURCE}. */
  public static Source require(State state, String namespace) {
    Source source = find(state, namespace);
    if (source == null) {
      throw new MusterException(
              ErrorCode.UNKNOWN_SOURCE, "Namespace '" + namespace + "' has no Git source.")
          .at(state.revision());
    }
    return source;
  }

  public static List<Source> list(State state) {
    return state.tree().children(NamespaceNodes.SOURCES).entrySet().stream()
        .map(child -> new Source(child.getKey(), child.getValue()))
        .toList();
  }

  public Definition definition() {
    return decode(node.data(), Definition.class);
  }

  public SourceSettings settings() {
    return definition().settings();
  }

  /** Returns the rollout of the source's commits, or null if all clients get them at once. */
  @Nullable RolloutPlan canary(State state) {
    SourceSettings.Canary own = settings().canary();
    return DefaultRollout.resolve(state, namespace, own == null ? null : own.toPlan());
  }

  /** Returns the revision that last changed the definition. */
  public long revision() {
    return node.stat().modifiedRevision();
  }

  /** Returns the recorded status. {@link SourceProgress} adds what has happened since. */
  public SourceStatus status() {
    Node status = node.child(STATUS);
    return status == null ? SourceStatus.NEW : decode(status.data(), SourceStatus.class);
  }

  /** Returns the recorded backlog. A new source and a shared label have no pending changes. */
  Backlog backlog(State state) {
    Backlog stored = Backlog.find(node, STATUS);
    if (stored != null) {
      return stored;
    }
    List<FoundCommit> commits =
        Stream.ofNullable(status().latest())
            .map(commit -> new FoundCommit(NewCommits.describe(commit), state.revision(), 0))
            .toList();
    return new Backlog(List.of(), commits, state.revision(), false);
  }

  /** Returns what brings the backlog up to date in a state. */
  BacklogUpdate backlogUpdate(State state) {
    SourceSettings settings = settings();
    Predicate<String> isExcluded = settings.excludedItems();
    return new BacklogUpdate(
        state,
        namespace,
        Origin.Kind.GIT,
        item -> item.startsWith(settings.prefix()) && !isExcluded.test(item));
  }

  /** Returns why some branches or tags that should be labels are not. */
  public List<String> labelWarnings() {
    Node warnings = node.child(LABELS);
    return warnings == null ? List.of() : warnings.data().utf8().lines().toList();
  }

  Change putLabelWarnings(List<String> warnings) {
    return put(path().child(LABELS), Bytes.utf8(String.join("\n", warnings)));
  }

  /** Returns whether a sync has ever accepted a commit. */
  boolean hasSynced() {
    return status().latest() != null;
  }

  /** Returns when the status was last written. */
  long statusMillis() {
    Node status = node.child(STATUS);
    return status == null ? 0 : status.stat().modifiedMillis();
  }

  /** Returns the revision of the latest trigger. */
  long trigger() {
    Node trigger = node.child(TRIGGER);
    return trigger == null ? 0 : trigger.stat().modifiedRevision();
  }

  public boolean isTriggered() {
    return trigger() > status().handledTrigger();
  }

  /** Returns whether no sync has ended since the definition was changed. */
  boolean hasNewSettings() {
    return revision() > status().handledTrigger();
  }

  /** Returns whether a waiting trigger asks to apply the commit even if it is not new. */
  boolean wantsReapply() {
    Node trigger = node.child(TRIGGER);
    return trigger != null && trigger.attributes().containsKey(REAPPLY) && isTriggered();
  }

  boolean hasFingerprints(@Nullable Commit commit) {
    return commit != null && node.child(TREE + commit.tree()) != null;
  }

  public Fingerprints fingerprints(@Nullable Commit commit) {
    Node tree = commit == null ? null : node.child(TREE + commit.tree());
    return tree == null ? new Fingerprints(new TreeMap<>()) : Fingerprints.decode(tree.data());
  }

  /** Returns the key for the fingerprints of secrets, or "" if none was needed yet. May block. */
  String fingerprintKey(State state, Credentials credentials) {
    return credentials.decryptIfSet(state, namespace, KEY_OWNER, encryptedFingerprintKey());
  }

  String encryptedFingerprintKey() {
    Node key = node.child(KEY);
    return key == null ? "" : key.data().utf8();
  }

  /** Returns the changes that give a new source the progress of one in another region. */
  static List<Change> putCopiedProgress(
      String namespace,
      SourceStatus status,
      Backlog backlog,
      Fingerprints latest,
      String encryptedKey) {
    Path path = NamespaceNodes.source(namespace);
    List<Change> changes = new ArrayList<>();
    changes.add(put(path.child(STATUS), encode(status)));
    changes.add(backlog.put(path));
    Commit commit = status.latest();
    if (commit != null && status.fetched() != null) {
      changes.add(put(path.child(TREE + commit.tree()), latest.encode()));
    }
    if (!encryptedKey.isEmpty()) {
      changes.add(put(path.child(KEY), Bytes.utf8(encryptedKey)));
    }
    return changes;
  }

  /** Returns the command that stores a random key. May block. */
  Command.Transact newFingerprintKey(State state, Credentials credentials) {
    List<Guard> guards = new ArrayList<>();
    List<Change> changes = new ArrayList<>();
    String key = UUID.randomUUID().toString();
    String encrypted = credentials.encrypt(state, namespace, KEY_OWNER, key, guards, changes);
    changes.add(put(path().child(KEY), Bytes.utf8(encrypted)));
    return new Command.Transact(guards, changes);
  }

  Path path() {
    return NamespaceNodes.source(namespace);
  }

  Guard unchanged() {
    return new Guard.Unchanged(path(), node.stat().subtreeRevision());
  }

  Guard definitionUnchanged() {
    return new Guard.Modified(path(), revision());
  }

  static Change putDefinition(String namespace, Definition definition) {
    return put(NamespaceNodes.source(namespace), encode(definition));
  }

  /** Returns the transaction that sets the {@link SourceCharsets}, and asks for a sync. */
  public Command.Transact setCharsets(List<String> rules) {
    Definition old = definition();
    var next =
        new Definition(
            old.settings().withCharset(rules),
            old.credential(),
            old.webhookSecret(),
            old.credentials(),
            old.owner());
    return new Command.Transact(
        List.of(definitionUnchanged()),
        List.of(putDefinition(namespace, next), putTrigger(namespace, wantsReapply())));
  }

  static Change putTrigger(String namespace, boolean reapply) {
    return new Change.Put(
        NamespaceNodes.source(namespace).child(TRIGGER),
        Bytes.EMPTY,
        Change.attributes(reapply ? Map.of(REAPPLY, "") : Map.of()));
  }

  Change putFingerprints(Commit commit, Fingerprints fingerprints) {
    return put(path().child(TREE + commit.tree()), fingerprints.encode());
  }

  /** Returns the change that stores a status, and leaves the fingerprints as they are. */
  Change putStatusAlone(SourceStatus status) {
    return put(path().child(STATUS), encode(status));
  }

  /** Returns the changes that store a status, and keep the backlog. */
  List<Change> putStatus(SourceStatus status) {
    return putStatus(status, Backlog.find(node, STATUS));
  }

  /** Returns the changes that store a status and delete the fingerprints that it does not need. */
  List<Change> putStatus(SourceStatus status, @Nullable Backlog backlog) {
    SourceStatus.Proposal proposal = status.proposal();
    List<String> needed =
        Stream.of(status.current(), status.latest(), proposal == null ? null : proposal.commit())
            .filter(Objects::nonNull)
            .map(commit -> TREE + commit.tree())
            .toList();
    List<Change> changes = new ArrayList<>(List.of(putStatusAlone(status)));
    if (backlog != null) {
      changes.add(backlog.put(path()));
    }
    node.children().keySet().stream()
        .filter(name -> name.startsWith(TREE) && !needed.contains(name))
        .forEach(name -> changes.add(new Change.Delete(path().child(name))));
    return changes;
  }

  /** Returns the changes that delete what the source has recorded about single items. */
  List<Change> deleteItemRecords() {
    return node.children().keySet().stream()
        .filter(name -> !List.of(STATUS, TRIGGER, LABELS).contains(name))
        .<Change>map(name -> new Change.DeleteSubtree(path().child(name)))
        .toList();
  }

  private static Change put(Path path, Bytes data) {
    return new Change.Put(path, data, Change.attributes(Map.of()));
  }
}
