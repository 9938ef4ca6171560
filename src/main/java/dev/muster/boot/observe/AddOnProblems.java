package dev.muster.boot.observe;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeStatus.Phase;
import dev.muster.bridge.follow.FollowedServers;
import dev.muster.bridge.follow.RegionLag;
import dev.muster.certificate.Certificates;
import dev.muster.certificate.Validity;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.MetricServer;
import dev.muster.gitsource.Source;
import dev.muster.gitsource.SourceProgress;
import dev.muster.gitsource.SourceRepository;
import dev.muster.outbox.Delivery;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.Webhook;
import dev.muster.service.problem.Finding;
import dev.muster.service.problem.ProblemKind;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.ReplicatedStore;
import jakarta.inject.Singleton;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Finds the problems that depend on Git sources, bridges, webhooks and Prometheus. */
@Singleton
record AddOnProblems(ReplicatedStore store, RegionLag lag) implements Finding.AddOns {
  private static final long LAG_MILLIS_MAX = Duration.ofMinutes(5).toMillis();
  private static final long QUEUED_MILLIS_MAX = Duration.ofMinutes(15).toMillis();

  @Override
  public List<Finding> find(State state) {
    List<Finding> found = new ArrayList<>();
    for (String name : state.tree().children(NamespaceNodes.ALL).keySet()) {
      if (needsDefaultRollout(state, name)) {
        found.add(ProblemKind.NO_DEFAULT_ROLLOUT.at(name, name, ""));
      }
      MetricServer prometheus = MetricServer.find(state, name);
      if (prometheus != null) {
        addAuthorities(name, "Prometheus", prometheus.caCertificate(), found);
      }
    }
    Source.list(state).forEach(source -> addSource(state, source, found));
    Bridge.list(state).forEach(bridge -> addBridge(state, bridge, found));
    Webhook.listAll(state).forEach(webhook -> addWebhook(state, webhook, found));
    return found;
  }

  /** A label is read-only, and the changes of a standby have passed the primary's rollouts. */
  private static boolean needsDefaultRollout(State state, String namespace) {
    return DefaultRollout.setting(NamespaceNodes.find(state, namespace)) == null
        && !state.tree().children(NamespaceNodes.configs(namespace)).isEmpty()
        && !SharedLabel.isPossibleNamespace(namespace)
        && Bridge.list(state, namespace).stream().noneMatch(AddOnProblems::followsRegion);
  }

  private static boolean followsRegion(Bridge bridge) {
    return FollowedServers.followsRegion(bridge);
  }

  private void addAuthorities(String namespace, String user, String pem, List<Finding> found) {
    if (pem.isEmpty()) {
      return;
    }
    try {
      for (var each : Certificates.parse(pem.getBytes(UTF_8))) {
        Validity validity = Validity.of(each);
        if (validity.needsRenewal(Instant.ofEpochMilli(store.clock().millis()))) {
          String detail = each.getSubjectX500Principal() + ", valid until " + validity.end();
          found.add(ProblemKind.CA_EXPIRING.at(namespace, user, detail));
        }
      }
    } catch (CertificateException malformed) {
      found.add(ProblemKind.CA_EXPIRING.at(namespace, user, "it cannot be read"));
    }
  }

  private void addSource(State state, Source source, List<Finding> found) {
    String name = source.namespace();
    source.settings().allRepositories().stream()
        .map(SourceRepository::caCertificate)
        .distinct()
        .forEach(pem -> addAuthorities(name, "Git source", pem, found));
    if (StandbyNodes.isSourceDormant(state, name)) {
      return;
    }
    String failure = source.status().failureMessage();
    if (failure != null) {
      found.add(ProblemKind.SOURCE_FAILING.at(name, name, failure));
    }
    // A halted rollout is a problem of its own.
    if (SourceProgress.of(state, source).backlog().stopped().stream()
        .anyMatch(change -> change.stage() != Stage.HALTED)) {
      found.add(ProblemKind.SOURCE_STOPPED.at(name, name, ""));
    }
  }

  private void addBridge(State state, Bridge bridge, List<Finding> found) {
    addAuthorities(
        bridge.namespace(), "bridge " + bridge.name(), bridge.settings().caCertificate(), found);
    Phase phase = Phase.of(state, bridge);
    if (phase == Phase.FAILING || phase == Phase.PAUSED) {
      found.add(ProblemKind.BRIDGE_FAILING.at(bridge.namespace(), bridge.name(), phase.text()));
    }
    if (bridge.status().problemsTotal() > 0 || !bridge.retired().isEmpty()) {
      found.add(ProblemKind.BRIDGE_INCOMPLETE.at(bridge.namespace(), bridge.name(), ""));
    }
    var follow = FollowedServers.status(state, bridge);
    if (follow != null && follow.needsAttention()) {
      found.add(ProblemKind.BRIDGE_UNSYNCED.at(bridge.namespace(), bridge.name(), ""));
    }
    Long lagMillis = lag.millis(state, bridge);
    if (followsRegion(bridge) && (lagMillis == null || lagMillis > LAG_MILLIS_MAX)) {
      found.add(ProblemKind.REGION_LAGGING.at(bridge.namespace(), bridge.name(), ""));
    }
  }

  private void addWebhook(State state, Webhook webhook, List<Finding> found) {
    var outbox = new Outbox(state, webhook);
    Delivery next = outbox.next();
    Delivery.Attempt last = outbox.lastAttempt();
    // The outcome of an event that was given up counts until the webhook is saved again.
    boolean hasFailed =
        last != null
            && !last.succeeded()
            && (next != null || last.webhookRevision() == webhook.savedRevision());
    if (hasFailed
        || webhook.isRestored()
        || (next != null && store.clock().ageMillis(next.eventMillis()) > QUEUED_MILLIS_MAX)) {
      String error = Objects.requireNonNullElse(outbox.error(), "");
      found.add(ProblemKind.WEBHOOK_FAILING.at(webhook.namespace(), webhook.name(), error));
    }
    if (outbox.isFull()) {
      found.add(ProblemKind.WEBHOOK_DROPPING.at(webhook.namespace(), webhook.name(), ""));
    }
  }
}
