package dev.muster.bridge.follow;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.follow.NamespaceSetup.SetupWebhook;
import dev.muster.config.DisplayText;
import dev.muster.config.change.source.SourceTransfer;
import dev.muster.config.change.source.SourceTransfer.SourceCopy;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.MetricServer;
import dev.muster.outbound.HttpUrl;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds what would be missing if a bridge's namespace were promoted now. It needs no contact with
 * the primary, and so reports what the last sync has seen.
 */
public record FailoverGaps(State state, Bridge bridge) {
  /** Returns what is known of the old primary, or null unless this bridge was promoted. */
  public @Nullable OldPrimary oldPrimary() {
    StandbyRecord.Promoted promoted = record().promoted();
    Bridge promotedBridge =
        promoted == null
            ? null
            : StandbyUpkeep.bridgeToOldPrimary(state, bridge.namespace(), promoted);
    return promotedBridge == null || !promotedBridge.name().equals(bridge.name())
        ? null
        : Objects.requireNonNullElse(record().oldPrimary(), OldPrimary.UNREACHABLE);
  }

  /** Returns the bridges in all namespaces that follow the same cluster, including this one. */
  public List<Bridge> standbys() {
    StandbyRecord.Report own = report();
    String cluster = own == null ? "" : own.cluster();
    return Bridge.list(state).stream()
        .filter(other -> !FollowedServers.regions(state, List.of(other)).isEmpty())
        .filter(other -> {
          StandbyRecord.Report report = new FailoverGaps(state, other).report();
          return !Collections.disjoint(other.settings().urls(), bridge.settings().urls())
              || (report != null && !cluster.isEmpty() && cluster.equals(report.cluster()));
        })
        .toList();
  }

  /** Returns the gaps of a bridge that follows a region. May block on DNS. */
  public List<FailoverGap> list(SourceTransfer sources, OutboundPolicy outbound, long nowMillis) {
    List<FailoverGap> gaps = new ArrayList<>();
    addItems(gaps);
    FollowPlan.Target target = FollowedServers.target(state, bridge);
    FollowPlan.Target follower = record().follower();
    StandbyRecord.Report report = report();
    String rest = "The settings, labels, Git source, webhooks, roles and tokens ";
    if (follower == null || !follower.bridge().equals(bridge.name())) {
      String detail = rest + "are followed only by a namespace's first bridge without 'prefixes'.";
      gaps.add(new FailoverGap(FailoverGap.SETTINGS, "", detail));
    } else if (report == null) {
      gaps.add(new FailoverGap(FailoverGap.SETTINGS, "", rest + "have not been read yet."));
    } else {
      if (report.settingsRevision() != bridge.revision()) {
        String detail = rest + "have not been read since the bridge was changed.";
        gaps.add(new FailoverGap(FailoverGap.SETTINGS, "", detail));
      }
      report.gaps().stream().filter(gap -> !hasOwnConnection(gap)).forEach(gaps::add);
      StandbyRecord.Dormant dormant = record().dormantOf(target);
      if (dormant != null) {
        addFreeze(dormant, nowMillis, gaps);
        addSource(sources, gaps);
        addWebhooks(dormant, outbound, gaps);
      }
      Set<String> followed =
          standbys().stream()
              .map(other -> other.settings().remoteNamespace())
              .collect(Collectors.toSet());
      report.namespaces().stream()
          .filter(name -> !followed.contains(name))
          .forEach(name ->
              gaps.add(new FailoverGap(FailoverGap.NAMESPACE, name, "It has no standby here.")));
    }
    return gaps;
  }

  /** Returns whether a gap is a connection to Prometheus that has been set in this region too. */
  private boolean hasOwnConnection(FailoverGap gap) {
    MetricServer own = MetricServer.find(state, bridge.namespace());
    return gap.kind().equals(FailoverGap.PROMETHEUS) && own != null && own.hasUrl(gap.name());
  }

  private void addItems(List<FailoverGap> gaps) {
    FollowStatus status = Objects.requireNonNull(FollowedServers.status(state, bridge));
    if (status.state() != FollowStatus.FollowState.SYNCED) {
      String detail =
          "They are not synced, but %s. %s"
              .formatted(status.state().text(), Objects.requireNonNullElse(status.error(), ""));
      gaps.add(new FailoverGap(FailoverGap.ITEMS, "", detail.strip()));
    }
    status
        .problems()
        .forEach(at -> gaps.add(new FailoverGap(FailoverGap.ITEMS, at.item(), at.reason())));
  }

  private void addFreeze(StandbyRecord.Dormant dormant, long nowMillis, List<FailoverGap> gaps) {
    var settings = FollowedSettings.of(state, bridge.namespace(), dormant.settings());
    for (ChangeRule.Freeze freeze : ChangeRule.of(settings.other()).freezes()) {
      if (freeze.fromMillis() <= nowMillis && nowMillis < freeze.untilMillis()) {
        String detail =
            "The primary's freeze until %s applies here after the cut-over: %s"
                .formatted(Instant.ofEpochMilli(freeze.untilMillis()), freeze.reason());
        gaps.add(new FailoverGap(FailoverGap.SETTINGS, "", DisplayText.oneLine(detail, 500)));
      }
    }
  }

  private void addSource(SourceTransfer sources, List<FailoverGap> gaps) {
    SourceCopy copy = record().source();
    if (copy == null) {
      return;
    }
    boolean hasOwn =
        state.tree().find(NamespaceNodes.source(bridge.namespace())) != null
            && record().demotion() == null;
    String problem = hasOwn ? "This region has a source of its own." : sources.problem(copy);
    if (problem != null) {
      gaps.add(
          new FailoverGap(
              FailoverGap.SOURCE, "", "The primary's source would not run here. " + problem));
    }
  }

  private void addWebhooks(
      StandbyRecord.Dormant dormant, OutboundPolicy outbound, List<FailoverGap> gaps) {
    for (String name : new FollowedWebhooks(record()).displaced(dormant)) {
      String detail = "This region has its own webhook of that name, or too many.";
      gaps.add(new FailoverGap(FailoverGap.WEBHOOK, name, detail));
    }
    for (SetupWebhook webhook : dormant.webhooks()) {
      FailoverGap.attempt(
          gaps,
          FailoverGap.WEBHOOK,
          webhook.name(),
          () -> outbound.checkHost("url", HttpUrl.parse(webhook.url(), "secret").host()));
    }
  }

  private StandbyRecord.@Nullable Report report() {
    StandbyRecord.Report report = record().report();
    return report != null && report.recordId().equals(FollowedServers.recordId(bridge))
        ? report
        : null;
  }

  private StandbyRecord record() {
    return new StandbyRecord(state, bridge.namespace());
  }
}
