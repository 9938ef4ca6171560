package dev.muster.bridge.follow;

import dev.muster.bridge.follow.NamespaceSetup.LabelSnapshot;
import dev.muster.bridge.follow.NamespaceSetup.SetupAccess;
import dev.muster.bridge.follow.NamespaceSetup.SetupLabel;
import dev.muster.bridge.follow.NamespaceSetup.SetupWebhook;
import dev.muster.bridge.follow.NamespaceSetup.Succession;
import dev.muster.config.change.source.SourceTransfer;
import dev.muster.config.change.source.SourceTransfer.SourceCopy;
import dev.muster.config.label.LabelView;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.MetricServer;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.outbox.Webhook;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.ClusterIdentity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the snapshot of a whole namespace with its {@link NamespaceSetup}. Blocks throughout. */
public record SetupReader(
    State state, String namespace, Secrets secrets, SourceTransfer sources, Rights rights) {
  private static final int NAMESPACES_MAX = 5_000;
  private static final String CONSENT =
      " Give the bridge's token 'admin' on /standby in the primary, and set 'config.access'.";

  /**
   * What the caller, which may read all items, gets besides them.
   *
   * @param name the caller's own
   * @param reveals whether it may reveal all secret items
   * @param administers whether it administers the namespace
   * @param hasConsent whether the cluster's administrators trust it as a standby
   * @param wantsAccess whether the standby's administrators have consented too
   */
  public record Rights(
      String name,
      boolean reveals,
      boolean administers,
      boolean hasConsent,
      boolean wantsAccess,
      Predicate<String> mayReveal,
      Predicate<String> seesNamespace) {
    public boolean getsAccess() {
      return reveals && hasConsent && wantsAccess;
    }
  }

  /** Returns a snapshot that has only its version, which also covers the setup. */
  public ConfigSnapshot versionOnly() {
    ConfigSnapshot head = items().versionOnly();
    return head.withSetup(version(head), null);
  }

  public ConfigSnapshot read() {
    ConfigSnapshot snapshot = items().read(secrets, rights.mayReveal);
    return snapshot.withSetup(version(snapshot), setup());
  }

  private SnapshotReader items() {
    return new SnapshotReader(state, namespace, List.of(""));
  }

  private String version(ConfigSnapshot head) {
    List<Object> inputs = new ArrayList<>();
    Stream.of(
            NamespaceNodes.path(namespace),
            NamespaceNodes.source(namespace),
            NamespaceNodes.labels(namespace),
            NamespaceNodes.webhooks(namespace),
            MetricServer.path(namespace),
            ChangeRequest.path(namespace))
        .map(state.tree()::find)
        .forEach(node -> inputs.add(node == null ? 0 : node.stat().subtreeRevision()));
    inputs.add(Rollouts.lastChanged(state, namespace));
    inputs.add(namespaces(new ArrayList<>()));
    inputs.add(succession());
    inputs.add(rights.getsAccess() ? accessReader().read(new ArrayList<>()) : "");
    return head.version() + "-" + FollowRecord.hash(inputs.toString());
  }

  private AccessReader accessReader() {
    return new AccessReader(state, namespace, rights.name);
  }

  private NamespaceSetup setup() {
    List<FailoverGap> gaps = new ArrayList<>();
    Map<String, String> credentials = new TreeMap<>();
    if (succession().following()) {
      String detail =
          "The followed region is a standby, and does not pass on what is dormant in it.";
      gaps.add(new FailoverGap(FailoverGap.SETTINGS, "", detail));
    }
    MetricServer prometheus = MetricServer.find(state, namespace);
    if (prometheus != null) {
      String detail =
          "The connection is not followed. Set it here with 'muster namespace prometheus %s FILE'."
              .formatted(namespace);
      gaps.add(new FailoverGap(FailoverGap.PROMETHEUS, prometheus.url(), detail));
    }
    return new NamespaceSetup(
        ClusterIdentity.of(state),
        Objects.requireNonNull(NamespaceNodes.find(state, namespace)).attributes(),
        source(credentials, gaps),
        labels(),
        webhooks(credentials, gaps),
        credentials,
        access(gaps),
        namespaces(gaps),
        gaps,
        succession());
  }

  private @Nullable SourceCopy source(Map<String, String> credentials, List<FailoverGap> gaps) {
    SourceTransfer.Exported source = sources.export(state, namespace);
    if (source == null) {
      return null;
    }
    // Without its key, a copy would take every secret file for changed, and publish it.
    if (!rights.reveals && !source.keys().isEmpty()) {
      String detail = "The Git source is not followed, because the bridge's token lacks 'reveal'.";
      gaps.add(new FailoverGap(FailoverGap.SOURCE, "", detail));
      return null;
    }
    if (!decrypt(source.keys(), credentials, gaps, FailoverGap.SOURCE, "")) {
      return null;
    }
    if (rights.getsAccess()) {
      decrypt(source.credentials(), credentials, gaps, FailoverGap.SOURCE, "");
    } else if (!source.credentials().isEmpty()) {
      String detail = "The credentials of the Git source are not followed." + CONSENT;
      gaps.add(new FailoverGap(FailoverGap.SOURCE, "", detail));
    }
    return source.copy();
  }

  /** Adds either all of some credentials or a gap. Returns whether it was the credentials. */
  private static boolean decrypt(
      Map<String, Supplier<String>> wanted,
      Map<String, String> credentials,
      List<FailoverGap> gaps,
      String kind,
      String name) {
    try {
      Map<String, String> plain = new HashMap<>();
      wanted.forEach((owner, text) -> plain.put(owner, text.get()));
      credentials.putAll(plain);
      return true;
    } catch (SecretException failure) {
      gaps.add(
          new FailoverGap(kind, name, "The primary cannot decrypt it: " + failure.getMessage()));
      return false;
    }
  }

  private List<SetupWebhook> webhooks(Map<String, String> credentials, List<FailoverGap> gaps) {
    List<Webhook> all = Webhook.list(state, namespace);
    if (!all.isEmpty() && !rights.administers && !rights.hasConsent) {
      gaps.add(new FailoverGap(FailoverGap.WEBHOOK, "", "Webhooks are not followed." + CONSENT));
      return List.of();
    }
    List<SetupWebhook> followed = new ArrayList<>();
    for (Webhook webhook : all) {
      Webhook.Settings settings = webhook.settings();
      String name = webhook.name();
      Map<String, Supplier<String>> wanted = new HashMap<>();
      Map.of("url", settings.encryptedUrl(), "secret", settings.encryptedSecret())
          .forEach((field, text) -> {
            String owner = Webhook.credentialOwner(name, field);
            if (!text.isEmpty()) {
              wanted.put(
                  owner, () -> new Credentials(secrets).decrypt(state, namespace, owner, text));
            }
          });
      // Whoever may list the webhooks sees this URL, and the other region may have no master key.
      Supplier<String> url =
          settings.format() == Webhook.Format.SLACK
              ? null
              : wanted.remove(Webhook.credentialOwner(name, "url"));
      Map<String, String> shown = new HashMap<>();
      if (!wanted.isEmpty() && !rights.getsAccess()) {
        String detail = "It is not followed, because it has a credential." + CONSENT;
        gaps.add(new FailoverGap(FailoverGap.WEBHOOK, name, detail));
      } else if ((url == null || decrypt(Map.of(name, url), shown, gaps, FailoverGap.WEBHOOK, name))
          && decrypt(wanted, credentials, gaps, FailoverGap.WEBHOOK, name)) {
        followed.add(
            new SetupWebhook(
                name,
                shown.getOrDefault(name, settings.url()),
                settings.format().name(),
                settings.events()));
      }
    }
    return Collections.unmodifiableList(followed);
  }

  private List<SetupLabel> labels() {
    return SharedLabel.list(state, namespace).stream()
        .map(label -> new SetupLabel(label.label(), version(label)))
        .toList();
  }

  private static String version(SharedLabel label) {
    return FollowRecord.hash(label.listing() + label.commit() + label.refNames());
  }

  /** Returns the files of a label, or null if it does not exist. */
  public @Nullable LabelSnapshot label(String name) {
    SharedLabel label = SharedLabel.find(state, SharedLabel.namespace(namespace, name));
    if (label == null) {
      return null;
    }
    var files =
        new SnapshotReader(LabelView.of(state, label.namespace()), label.namespace(), List.of(""));
    return new LabelSnapshot(
        version(label),
        label.commit(),
        label.refNames(),
        files.read(secrets, rights.mayReveal).items());
  }

  private @Nullable SetupAccess access(List<FailoverGap> gaps) {
    if (rights.getsAccess()) {
      return accessReader().read(gaps);
    }
    List<FailoverGap> others = new ArrayList<>();
    SetupAccess hidden = accessReader().read(others);
    if (!hidden.tokens().isEmpty()
        || !others.isEmpty()
        || hidden.administrators().size() > 1
        || hidden.roles().stream().anyMatch(role -> !role.holders().isEmpty())) {
      String detail = "Roles and tokens are not followed, so applications would get 401." + CONSENT;
      gaps.add(new FailoverGap(FailoverGap.ACCESS, "", detail));
    }
    return null;
  }

  private List<String> namespaces(List<FailoverGap> gaps) {
    List<String> all =
        Namespaces.page(state, "", NAMESPACES_MAX + 1, this::hasItems).entries().stream()
            .map(Map.Entry::getKey)
            .toList();
    List<String> visible =
        all.stream()
            .filter(name -> rights.hasConsent || rights.seesNamespace.test(name))
            .limit(NAMESPACES_MAX)
            .toList();
    if (visible.size() < all.size()) {
      String detail =
          "The primary has further namespaces, which may have no standby. To list them, the"
              + " bridge's token needs 'admin' on /standby.";
      gaps.add(new FailoverGap(FailoverGap.NAMESPACE, "", detail));
    }
    return visible;
  }

  /** A shared label stores no items, whereas one with items of its own needs a bridge. */
  private boolean hasItems(String name) {
    return !state.tree().children(NamespaceNodes.configs(name)).isEmpty();
  }

  private Succession succession() {
    var record = new StandbyRecord(state, namespace);
    StandbyRecord.Promoted promoted = record.promoted();
    return new Succession(
        promoted == null ? "" : promoted.id(),
        promoted == null ? "" : ConfigSnapshot.lineage(promoted.epoch()),
        record.knownPromotion(),
        StandbyNodes.isSuperseded(state, namespace),
        record.follower() != null,
        rights.hasConsent || rights.administers);
  }
}
