package dev.muster.bridge.follow;

import dev.muster.bridge.follow.NamespaceSetup.SetupAccess;
import dev.muster.bridge.follow.NamespaceSetup.SetupWebhook;
import dev.muster.config.change.source.SourceTransfer.ServedRef;
import dev.muster.config.change.source.SourceTransfer.SourceCopy;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Follows a region's {@link NamespaceSetup} during one sync. A part that fails becomes a gap, and
 * holds up neither the other parts nor the items. Blocks throughout.
 */
final class FollowedSetup {
  private final ReplicatedStore store;
  private final Secrets secrets;
  private final FollowPlan.Target target;
  private final String namespace;
  private final ConfigSnapshot snapshot;
  private final List<FailoverGap> gaps = new ArrayList<>();

  FollowedSetup(
      ReplicatedStore store, Secrets secrets, FollowPlan.Target target, ConfigSnapshot snapshot) {
    this.store = store;
    this.secrets = secrets;
    this.target = target;
    this.namespace = target.namespace();
    this.snapshot = snapshot;
  }

  /** Returns whether this bridge follows the setup, which at most one in a namespace does. */
  private boolean isResponsible() {
    FollowPlan.Target follower = record().follower();
    return follower != null && follower.recordId().equals(target.recordId());
  }

  /**
   * Follows what must not wait for the items. That includes the source's progress: if it were older
   * than the items, a promoted source would publish commits again over later edits.
   */
  void beforeItems() {
    NamespaceSetup setup = snapshot.setup();
    if (setup == null || !isResponsible()) {
      return;
    }
    gaps.addAll(setup.gaps());
    SetupAccess access = Objects.requireNonNullElse(setup.access(), SetupAccess.NONE);
    if (target.config().followsAccess()) {
      FailoverGap.attempt(gaps, FailoverGap.ACCESS, "", () -> followAccess(setup, access));
    }
    RoleChanges.demoteIfReplaced(store, target, setup);
    FailoverGap.attempt(gaps, FailoverGap.SETTINGS, "", () -> followSettings(setup));
  }

  private void followAccess(NamespaceSetup setup, SetupAccess access) {
    var followed = new FollowedAccess(store.local(), namespace);
    if (setup.access() != null) {
      gaps.addAll(followed.sync(store, target, access));
    } else if (record().has(StandbyRecord.ACCESS)) {
      followed.withdraw(store); // The primary's administrators have ended their consent.
    }
  }

  private void followSettings(NamespaceSetup setup) {
    State state = store.local();
    StandbyRecord record = new StandbyRecord(state, namespace);
    var settings = FollowedSettings.of(state, namespace, setup.settings());
    settings.promoted(0); // Invalid settings must not fail the promotion later.
    List<Guard> guards = new ArrayList<>(List.of(ChangeRule.unchanged(state, namespace)));
    List<Change> changes =
        new ArrayList<>(settings.put(state, namespace, settings.whileFollowing()));
    Map<String, String> credentials = new TreeMap<>();
    List<FailoverGap> unencrypted = new ArrayList<>();
    FollowedWebhooks.check(setup.webhooks());
    List<SetupWebhook> webhooks = new ArrayList<>();
    FailoverGap.attempt(
        unencrypted,
        FailoverGap.SOURCE,
        "",
        () -> {
          Map<String, String> plain = new TreeMap<>(setup.credentials());
          List<SetupWebhook> stored =
              new Credentials(secrets).encryptsByDefault(state, namespace)
                  ? DormantUrls.moveUrls(setup.webhooks(), plain)
                  : setup.webhooks();
          credentials.putAll(encrypt(record, plain, guards, changes));
          webhooks.addAll(stored);
        });
    // A source must not run without its key, nor a webhook without its secret.
    boolean isUsable = unencrypted.isEmpty();
    unencrypted.forEach(gap ->
        gaps.add(
            new FailoverGap(
                gap.kind(), "", "The Git source and webhooks are not followed. " + gap.detail())));
    SourceCopy source = isUsable ? setup.source() : null;
    changes.addAll(
        record.put(
            StandbyRecord.DORMANT,
            new StandbyRecord.Dormant(
                target.recordId(),
                target.config().followsAccess(),
                new TreeMap<>(setup.settings()),
                webhooks,
                credentials)));
    if (source == null) {
      changes.addAll(record.delete(StandbyRecord.SOURCE, StandbyRecord.FINGERPRINTS));
    } else {
      changes.addAll(record.put(StandbyRecord.SOURCE, source.progress()));
      changes.addAll(record.put(StandbyRecord.FINGERPRINTS, source.fingerprints()));
    }
    Follower.writeIfAny(new GuardedStore(store, guards.toArray(Guard[]::new)), changes);
  }

  /**
   * Keeps the ciphertext of a credential that is unchanged, so that an idle sync writes nothing.
   */
  private Map<String, String> encrypt(
      StandbyRecord record, Map<String, String> plain, List<Guard> guards, List<Change> changes) {
    var credentials = new Credentials(secrets);
    State state = record.state();
    StandbyRecord.Dormant before = record.dormant();
    Map<String, String> encrypted = new TreeMap<>();
    plain.forEach((owner, text) -> {
      String stored = before == null ? null : before.credentials().get(owner);
      encrypted.put(
          owner,
          stored != null && credentials.decrypt(state, namespace, owner, stored).equals(text)
              ? stored
              : credentials.encrypt(state, namespace, owner, text, guards, changes));
    });
    return encrypted;
  }

  /**
   * Follows the labels, and stores the gaps.
   *
   * @param isSynced whether the items are the primary's, and so those of its current commit
   */
  void afterItems(RegionKeys keys, boolean isSynced) {
    NamespaceSetup setup = snapshot.setup();
    if (setup == null || !isResponsible()) {
      return;
    }
    followLabels(keys, setup);
    List<Change> changes = new ArrayList<>(serve(setup.source(), isSynced));
    if (!setup.succession().maySupersede()) {
      gaps.add(
          new FailoverGap(
              FailoverGap.OLD_PRIMARY,
              "",
              "It would keep accepting writes. To tell it of the cut-over, the bridge's token"
                  + " needs 'admin' on /standby."));
    }
    changes.addAll(
        record()
            .put(
                StandbyRecord.REPORT,
                new StandbyRecord.Report(
                    target.recordId(),
                    target.settingsRevision(),
                    setup.cluster(),
                    List.copyOf(setup.namespaces()),
                    FailoverGap.shorten(gaps))));
    Follower.writeIfAny(store, changes);
  }

  private void followLabels(RegionKeys keys, NamespaceSetup setup) {
    if (target.config().followsLabels()) {
      var labels = new FollowedLabels(store, secrets, namespace, keys);
      FailoverGap.attempt(gaps, FailoverGap.LABEL, "", () -> labels.sync(setup.labels(), gaps));
    } else if (!setup.labels().isEmpty()
        || (setup.source() != null && setup.source().served().hasLabels())) {
      gaps.add(
          new FailoverGap(
              FailoverGap.LABEL,
              "",
              "Spring labels are not followed, so their clients would get 404. Set 'config.labels',"
                  + " which needs 'admin' on /namespaces."));
    }
  }

  /** Returns the changes that tell Spring clients the branch and commit of the items. */
  private List<Change> serve(@Nullable SourceCopy source, boolean isSynced) {
    StandbyRecord record = record();
    String part = StandbyNodes.served(namespace).name();
    if (source == null) {
      return record.delete(part);
    }
    ServedRef before = record.served();
    ServedRef sent = source.served();
    String commit = isSynced ? sent.commit() : before == null ? "" : before.commit();
    return record.put(
        part,
        new ServedRef(
            Objects.requireNonNull(commit), List.copyOf(sent.refNames()), sent.hasLabels()));
  }

  private StandbyRecord record() {
    return new StandbyRecord(store.local(), namespace);
  }
}
