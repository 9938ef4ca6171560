package dev.muster.service.timeline;

import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.history.HistoryEntry;
import dev.muster.discovery.history.HistoryLimits;
import dev.muster.discovery.history.HistoryWording;
import dev.muster.discovery.history.ServiceRecord;
import dev.muster.discovery.history.SettingsEdit;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.InstanceAddresses;
import dev.muster.discovery.registration.HostMaintenance;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the history of a service into entries of a timeline. */
public final class ServiceEntries {
  private final State state;
  private final Path path;
  private final ServiceRecord record;
  private final @Nullable Node service;

  private ServiceEntries(State state, Path path) {
    this.state = state;
    this.path = path;
    this.record = ServiceRecord.of(state, path);
    this.service = state.tree().find(path);
  }

  /** Returns a service's entries, newest first. */
  public static List<TimelineEntry> of(State state, String namespace, String service) {
    return new ServiceEntries(state, NamespaceNodes.services(namespace).trustedChild(service))
        .list();
  }

  private List<TimelineEntry> list() {
    List<HistoryEntry> all = record.entries();
    // What weight rules do to the instances is part of the rules' entry.
    Set<Long> edits =
        all.stream()
            .filter(each -> each.isSettings() && each.revision() != 0)
            .map(HistoryEntry::revision)
            .collect(Collectors.toSet());
    Map<String, HistoryEntry> previous = new HashMap<>();
    List<TimelineEntry> entries = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      HistoryEntry each = all.get(i);
      List<HistoryEntry> later = all.subList(i + 1, all.size());
      if (each.isSettings()) {
        entries.add(ofSettings(each, later));
      } else if (!each.instances().isEmpty() && !edits.contains(each.revision())) {
        entries.add(ofInstances(each, previous, later));
      }
      each.instances().keySet().forEach(id -> previous.put(id, each));
    }
    entries.sort(TimelineEntry.NEWEST_FIRST);
    return entries;
  }

  private TimelineEntry ofSettings(HistoryEntry event, List<HistoryEntry> later) {
    SettingsEdit edit = event.edit();
    String summary = HistoryWording.summary(event);
    if (edit == null) {
      return entry(EntryKind.SETTINGS, event, summary, null, null, null);
    }
    return entry(
        edit.changesWeights() ? EntryKind.WEIGHTS : EntryKind.SETTINGS,
        event,
        summary,
        edit.describeBefore(),
        edit.describeAfter(),
        restoreSettings(event.revision(), edit, later));
  }

  /** Describes an event of instances, given the previous event of each. */
  private TimelineEntry ofInstances(
      HistoryEntry event, Map<String, HistoryEntry> previous, List<HistoryEntry> later) {
    Set<String> ids = event.instances().keySet();
    EntryKind kind =
        ids.stream().allMatch(id -> isStartOrStop(event, id, previous.get(id), later))
            ? EntryKind.DEPLOYMENT
            : kindOf(event);
    String before =
        ids.stream()
            .flatMap(id -> Stream.ofNullable(previous.get(id)))
            .map(ServiceEntries::stateAfter)
            .distinct()
            .collect(Collectors.joining(" or "));
    // A full history merges separate actions, which nobody would want to undo together.
    boolean isOneAction =
        event.isComplete()
            && !event.actor().isEmpty()
            && event.revision() != 0
            && event.untilMillis() - event.atMillis() <= HistoryLimits.AT_ONCE_MILLIS;
    Undo undo =
        switch (kind) {
          case DRAIN -> isOneAction ? cancelDrains(event, later) : null;
          case MAINTENANCE -> isOneAction ? endMaintenance(event) : null;
          default -> null;
        };
    String repeats = event.count() > ids.size() ? " [" + event.count() + " times]" : "";
    String summary = TimelineEntry.abridge(ids) + ": " + HistoryWording.summary(event) + repeats;
    return entry(kind, event, summary, before.isEmpty() ? null : before, stateAfter(event), undo);
  }

  private TimelineEntry entry(
      EntryKind kind,
      HistoryEntry event,
      String summary,
      @Nullable String before,
      @Nullable String after,
      @Nullable Undo undo) {
    return new TimelineEntry(
        kind,
        event.revision(),
        event.atMillis(),
        event.untilMillis(),
        event.actor(),
        path.name(),
        summary,
        before,
        after,
        undo,
        null);
  }

  /**
   * Returns whether a new instance has begun to serve, or an old one was drained by whoever then
   * deregistered it. Every orderly deployment does both.
   */
  private static boolean isStartOrStop(
      HistoryEntry event, String id, @Nullable HistoryEntry previous, List<HistoryEntry> later) {
    if (event.type().equals(HistoryEntry.SERVING)) {
      return previous != null
          && previous.type().equals(HistoryEntry.ARRIVED)
          && event.actor().isEmpty();
    }
    return event.type().equals(HistoryEntry.LEFT)
        && event.cause().equals("drained")
        && later.stream()
            .filter(each -> each.instances().containsKey(id))
            .findFirst()
            .filter(
                next -> next.cause().equals("deregistered") && next.actor().equals(event.actor()))
            .isPresent();
  }

  private EntryKind kindOf(HistoryEntry event) {
    if (event.isFailure()) {
      return EntryKind.OUTAGE;
    }
    return switch (event.type()) {
      case HistoryEntry.SERVING -> EntryKind.RECOVERY;
      case HistoryEntry.REMOVED ->
          leavesNoneServing(event) ? EntryKind.OUTAGE : EntryKind.DEPLOYMENT;
      case HistoryEntry.LEFT ->
          switch (event.cause()) {
            case "drained" -> EntryKind.DRAIN;
            case "maintenance" -> EntryKind.MAINTENANCE;
            default -> EntryKind.WEIGHTS;
          };
      default -> EntryKind.DEPLOYMENT;
    };
  }

  /** A sample is written with the events that change the counts, and lasts until the next. */
  private boolean leavesNoneServing(HistoryEntry event) {
    long writtenMillis = event.untilMillis() + HistoryLimits.RECORDING_MILLIS;
    return record.samples().stream()
        .takeWhile(sample -> sample.atMillis() <= writtenMillis)
        .reduce((earlier, next) -> next)
        .filter(sample -> sample.serving() == 0)
        .isPresent();
  }

  private static String stateAfter(HistoryEntry event) {
    if (event.type().equals(HistoryEntry.REMOVED)) {
      return "removed";
    }
    return switch (event.cause()) {
      case "" -> "serving";
      case "weight" -> "weight 0";
      default -> event.cause();
    };
  }

  /** An edit stands until another one changes one of its fields. */
  private @Nullable Undo restoreSettings(
      long revision, SettingsEdit edit, List<HistoryEntry> later) {
    Node node = ServiceSettings.node(service);
    List<String> fields = edit.fields();
    boolean isOverwritten =
        later.stream()
            .filter(HistoryEntry::isSettings)
            .anyMatch(
                each -> each.edit() == null || !Collections.disjoint(each.edit().fields(), fields));
    ServiceSettings current = ServiceSettings.ofNode(node);
    if (isOverwritten
        || (node != null && !isRecorded(node, revision))
        || !edit.isResultIn(current)) {
      return null;
    }
    ServiceSettings earlier = edit.revert(current);
    boolean hadNone =
        node != null
            && node.stat().createdRevision() == revision
            && earlier.equals(ServiceSettings.DEFAULT);
    return new Undo.RestoreSettings(
        path.name(), hadNone ? null : earlier, node == null ? 0 : node.stat().modifiedRevision());
  }

  /** A drain stands until another event of its instance. */
  private @Nullable Undo cancelDrains(HistoryEntry event, List<HistoryEntry> later) {
    Map<String, Long> standing = new TreeMap<>();
    for (String id : event.instances().keySet()) {
      Node node = instance(id);
      if (node != null
          && TrafficStatus.of(ServiceSettings.of(service), id, node)
              .has(TrafficStatus.Reason.DRAINED)
          && isRecorded(node, event.revision())
          && later.stream()
              .allMatch(each -> each.isComplete() && !each.instances().containsKey(id))) {
        standing.put(id, node.stat().modifiedRevision());
      }
    }
    return standing.isEmpty() ? null : new Undo.CancelDrains(path.name(), standing);
  }

  /** A maintenance stands until its host's record is written again, even if the instances go. */
  private @Nullable Undo endMaintenance(HistoryEntry event) {
    Map<String, Long> standing = new TreeMap<>();
    Map<String, Node> hosts = state.tree().children(HostMaintenance.ALL);
    event
        .instances()
        .forEach((id, endpoint) -> {
          Node node = instance(id);
          String address = endpoint.replaceAll("^\\[|]?:-?\\d+$", "");
          Stream.concat(
                  Stream.of(InstanceAddresses.canonical(address)),
                  Stream.ofNullable(node == null ? null : AgentOptions.agentHost(node)))
              .forEach(name -> {
                Node host = hosts.get(name);
                if (host != null
                    && host.stat().modifiedRevision() <= event.revision()
                    && host.data().utf8().equals(event.detail())) {
                  standing.put(name, host.stat().modifiedRevision());
                }
              });
        });
    return standing.isEmpty() ? null : new Undo.EndMaintenance(standing);
  }

  private @Nullable Node instance(String id) {
    return service == null ? null : service.child(id);
  }

  /** Returns false if a node has changed since an entry, and the history may not show that yet. */
  private boolean isRecorded(Node node, long entryRevision) {
    return node.stat().modifiedRevision()
        <= Math.max(entryRevision, ServiceRecord.completeRevision(state));
  }
}
