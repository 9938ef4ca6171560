package dev.muster.webhook.service;

import dev.muster.config.history.Releases;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.Rollouts;
import dev.muster.outbox.EventType;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/** Finds the publications, review events and halted rollouts in a transaction. */
final class ConfigEvents {
  private ConfigEvents() {}

  /** Returns the events of the changes in namespaces that have webhooks. */
  static List<Notification> of(State before, List<Change> transaction) {
    Node webhooks = before.tree().find(NamespaceNodes.WEBHOOKS);
    if (webhooks == null) {
      return List.of();
    }
    List<Notification> events = new ArrayList<>();
    Map<String, List<Change.Create>> releases = new LinkedHashMap<>();
    Set<Path> requests = new LinkedHashSet<>();
    List<Change> changes = transaction.stream().map(c -> withStagedContent(before, c)).toList();
    for (Change change : changes) {
      Path path = change.path();
      SortedMap<String, String> attributes = change.attributes();
      // Releases, requests and rollouts all have this depth.
      if (path.depth() != 4 || (attributes == null && change.data() == null)) {
        continue;
      }
      if (change instanceof Change.Create release
          && hasAny(webhooks, path.segment(1))
          && path.isAtOrUnder(Releases.path(path.segment(1)))) {
        releases.computeIfAbsent(path.segment(1), namespace -> new ArrayList<>()).add(release);
      } else if (path.isAtOrUnder(ChangeRequest.ALL) && hasAny(webhooks, path.segment(2))) {
        requests.add(path);
      } else if (path.isAtOrUnder(Rollouts.ALL)
          && hasAny(webhooks, path.segment(2))
          && attributes != null) {
        addHalt(before, path, RolloutPlan.of(Change.attributes(attributes)), events);
      }
    }
    requests.forEach(path -> ReviewEvent.of(before, path, changes).ifPresent(events::add));
    releases.forEach((namespace, created) -> events.add(publication(namespace, created)));
    return events;
  }

  /** Returns the write that a large transaction's move stands for, or else the change itself. */
  private static Change withStagedContent(State state, Change change) {
    if (!(change instanceof Change.Move move)) {
      return change;
    }
    Node staged = state.tree().find(move.source());
    if (staged == null) {
      return change; // The transaction will be rejected.
    }
    return move.sequential()
        ? new Change.Create(
            move.path(), staged.data(), staged.attributes(), NodeLifetime.persistent(), true)
        : new Change.Put(move.path(), staged.data(), staged.attributes());
  }

  private static boolean hasAny(Node webhooks, String namespace) {
    Node folder = webhooks.child(namespace);
    return folder != null && !folder.children().isEmpty();
  }

  private static Notification publication(String namespace, List<Change.Create> releases) {
    Map<String, String> actions = new LinkedHashMap<>();
    for (Change.Create release : releases) {
      actions.put(
          Segments.decode(release.path().segment(2)),
          release.attributes().getOrDefault("action", ""));
    }
    Map<String, String> first = releases.get(0).attributes();
    Publication publication =
        new Publication(first.getOrDefault("author", ""), first.getOrDefault("message", ""));
    ItemNames items = new ItemNames(List.copyOf(actions.keySet()));
    boolean isMixed = actions.values().stream().distinct().count() > 1;
    ItemNames labels =
        new ItemNames(
            items.all().stream()
                .map(
                    name ->
                        isMixed && "deleted".equals(actions.get(name)) ? name + " (deleted)" : name)
                .toList());
    String verb =
        isMixed
            ? "Changed"
            : switch (first.getOrDefault("action", "")) {
              case "deleted" -> "Deleted";
              case "rolled-back" -> "Rolled back";
              case "described" -> "Changed the metadata of";
              default -> "Published";
            };
    return new Notification(
        EventType.CONFIG_PUBLISHED,
        namespace,
        summary(verb + " " + labels.summary(), publication.author(), publication.message()),
        Map.of(
            "author", publication.author(),
            "message", Outbox.truncate(publication.message()),
            "itemCount", actions.size(),
            "items",
                items.listed().stream()
                    .map(name -> Map.of("name", name, "action", actions.getOrDefault(name, "")))
                    .toList()));
  }

  private static void addHalt(State before, Path path, RolloutPlan plan, List<Notification> to) {
    String namespace = path.segment(2);
    String item = Rollouts.item(path);
    Rollout rollout = Rollouts.find(before, namespace, item);
    if (plan.status() != RolloutStatus.HALTED
        || (rollout != null && rollout.plan().status() == RolloutStatus.HALTED)) {
      return;
    }
    // What follows the first sentence is a client's error message, which may quote a secret.
    String reason = Outbox.truncate(plan.reason().split("(?<=\\.) ", 2)[0]);
    int percent = plan.audience().percent();
    to.add(
        new Notification(
            EventType.ROLLOUT_HALTED,
            namespace,
            summary("The rollout of " + item + " halted at " + percent + "%", "", reason),
            Map.of("item", item, "percent", percent, "reason", reason)));
  }

  /** Returns "what (by author): detail", without the parts that are empty. */
  static String summary(String what, String author, String detail) {
    return what
        + (author.isEmpty() ? "" : " (by " + author + ")")
        + (detail.isEmpty() ? "" : ": " + detail);
  }
}
