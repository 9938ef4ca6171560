package dev.muster.bridge.follow;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.follow.NamespaceSetup.SetupWebhook;
import dev.muster.config.JsonRecords;
import dev.muster.config.change.source.SourceTransfer.ServedRef;
import dev.muster.config.change.source.SourceTransfer.SourceCopy;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a namespace stores about its role among regions, in one state. Unlike a {@link
 * FollowRecord}, it outlives a change of the bridge's URL and the promotion. Each part is a child
 * of {@link StandbyNodes#path}, and holds JSON.
 */
record StandbyRecord(State state, String namespace) {
  static final String DORMANT = "dormant";
  static final String SOURCE = "source";
  static final String FINGERPRINTS = "fingerprints";
  static final String LABELS = "labels";
  static final String ACCESS = StandbyNodes.ACCESS;
  static final String REPORT = StandbyNodes.REPORT;
  static final String PROMOTED = "promoted";
  static final String INHERITED = "inherited";
  static final String INHERITED_ROLES = "inherited-roles";
  static final String OLD_PRIMARY = "old-primary";
  static final String KNOWN_PROMOTION = "known-promotion";
  static final String WAITING_WEBHOOKS = "waiting-webhooks";
  static final String EPOCHS = "epochs";

  /**
   * The part of the primary's setup that takes effect at the promotion.
   *
   * @param recordId the {@link FollowRecord#id} of the bridge that read it
   * @param hasConsent whether that bridge followed the access
   * @param credentials encrypted with this namespace's keys, by owner
   */
  record Dormant(
      String recordId,
      boolean hasConsent,
      Map<String, String> settings,
      List<SetupWebhook> webhooks,
      Map<String, String> credentials) {}

  /** What the last sync has learned about the primary, and could not follow. */
  record Report(
      String recordId,
      long settingsRevision,
      String cluster,
      List<String> namespaces,
      List<FailoverGap> gaps) {}

  /**
   * The promotion that made this namespace the primary.
   *
   * @param recordId the {@link FollowRecord#id} of the bridge to the old primary
   * @param epoch the old primary's
   * @param revision the old primary's latest change up to which nothing is missing here
   * @param ownSettings the namespace's attributes before the promotion
   */
  record Promoted(
      String id, String recordId, String epoch, long revision, Map<String, String> ownSettings) {}

  /** Texts by name, such as the versions of labels or the epochs of bridges. */
  record Texts(Map<String, String> byName) {}

  @Nullable Dormant dormant() {
    return read(DORMANT, Dormant.class);
  }

  /** Returns the dormant setup if this bridge has read it, and has not lost the consent since. */
  @Nullable Dormant dormantOf(FollowPlan.Target target) {
    Dormant dormant = dormant();
    return dormant != null
            && dormant.recordId.equals(target.recordId())
            && (!dormant.hasConsent || target.config().followsAccess())
        ? dormant
        : null;
  }

  @Nullable SourceCopy source() {
    Node progress = child(SOURCE);
    Node fingerprints = child(FINGERPRINTS);
    ServedRef served = served();
    return progress == null || fingerprints == null
        ? null
        : new SourceCopy(
            progress.data().utf8(),
            fingerprints.data().utf8(),
            served == null ? new ServedRef("", List.of(), false) : served);
  }

  @Nullable ServedRef served() {
    return read(StandbyNodes.served(namespace).name(), ServedRef.class);
  }

  @Nullable Report report() {
    return read(REPORT, Report.class);
  }

  @Nullable Promoted promoted() {
    return read(PROMOTED, Promoted.class);
  }

  FollowedWebhooks.@Nullable Waiting waitingWebhooks() {
    return read(WAITING_WEBHOOKS, FollowedWebhooks.Waiting.class);
  }

  @Nullable OldPrimary oldPrimary() {
    return read(OLD_PRIMARY, OldPrimary.class);
  }

  /** Returns the attributes that a former primary had before it became a standby, or null. */
  @Nullable Texts demotion() {
    return read(StandbyNodes.demotion(namespace).name(), Texts.class);
  }

  FollowedAccess.Marks accessMarks() {
    return Objects.requireNonNullElse(
        read(ACCESS, FollowedAccess.Marks.class), FollowedAccess.Marks.NONE);
  }

  /** Returns the digests of the tokens that were followed until the promotion, by name. */
  Map<String, String> inheritedTokens() {
    return texts(INHERITED);
  }

  String knownPromotion() {
    Node known = child(KNOWN_PROMOTION);
    return known == null ? "" : known.data().utf8();
  }

  Map<String, String> texts(String part) {
    Texts texts = read(part, Texts.class);
    return texts == null ? Map.of() : texts.byName;
  }

  boolean has(String part) {
    return child(part) != null;
  }

  /** Returns the changes that store a part, which are none if it is stored already. */
  List<Change> put(String part, Object value) {
    Bytes data = value instanceof String text ? Bytes.utf8(text) : JsonRecords.encode(value);
    Node stored = child(part);
    return stored != null && stored.data().equals(data) ? List.of() : put(part, data, Map.of());
  }

  List<Change> put(String part, Bytes data, Map<String, String> attributes) {
    Path path = StandbyNodes.path(namespace);
    return List.of(
        new Change.Ensure(path, NodeLifetime.persistent()),
        new Change.Put(path.child(part), data, Change.attributes(attributes)));
  }

  List<Change> putTexts(String part, Map<String, String> byName) {
    return byName.isEmpty() ? delete(part) : put(part, new Texts(new TreeMap<>(byName)));
  }

  /** Returns the changes that delete those of some parts that exist. */
  List<Change> delete(String... parts) {
    return Stream.of(parts)
        .filter(this::has)
        .<Change>map(part -> new Change.Delete(StandbyNodes.path(namespace).child(part)))
        .toList();
  }

  /** Returns the changes that delete the dormant setup, and what describes the primary. */
  List<Change> deleteFollowed() {
    return delete(DORMANT, SOURCE, FINGERPRINTS, REPORT, LABELS);
  }

  Guard unchanged() {
    Path path = StandbyNodes.path(namespace);
    return state.tree().find(path) == null
        ? new Guard.Absent(path)
        : new Guard.Unchanged(path, state.revision());
  }

  /** Returns whether the namespace that the record was written for has been deleted. */
  boolean isOrphan() {
    Node node = state.tree().find(StandbyNodes.path(namespace));
    Node owner = NamespaceNodes.find(state, namespace);
    return node != null
        && (owner == null || owner.stat().createdRevision() > node.stat().createdRevision());
  }

  /**
   * Returns the bridge whose setup the namespace follows, or null. That is the first one that
   * follows all items of another region.
   */
  FollowPlan.@Nullable Target follower() {
    return FollowedServers.regions(state, Bridge.list(state, namespace)).stream()
        .filter(target -> target.config().prefixes().isEmpty())
        .findFirst()
        .orElse(null);
  }

  private <T> @Nullable T read(String part, Class<T> type) {
    Node node = child(part);
    return node == null ? null : JsonRecords.decode(node.data(), type);
  }

  private @Nullable Node child(String part) {
    return state.tree().find(StandbyNodes.path(namespace).child(part));
  }
}
