package dev.muster.config.change;

import dev.muster.config.history.Releases.Action;
import dev.muster.config.item.Publication;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.outbox.EventType;
import dev.muster.outbox.ItemNames;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import java.util.List;
import java.util.Map;

/** The webhook events that report publications, and halted or aborted rollouts. */
public final class ConfigEvents {
  private ConfigEvents() {}

  /** Returns the one event for the releases of a transaction, given the action of each item. */
  static Notification published(
      String namespace, Map<String, Action> actions, Publication publication) {
    ItemNames items = new ItemNames(List.copyOf(actions.keySet()));
    boolean isMixed = actions.values().stream().distinct().count() > 1;
    ItemNames labels =
        new ItemNames(
            items.all().stream()
                .map(name ->
                    isMixed && actions.get(name) == Action.DELETED ? name + " (deleted)" : name)
                .toList());
    String verb = isMixed ? "Changed" : verb(actions.values().iterator().next());
    return new Notification(
        EventType.CONFIG_PUBLISHED,
        namespace,
        Notification.summary(
            verb + " " + labels.summary(), publication.author(), publication.message()),
        Map.of(
            "author", publication.author(),
            "message", Outbox.truncate(publication.message()),
            "itemCount", actions.size(),
            "items",
                actions.entrySet().stream()
                    .limit(items.listed().size())
                    .map(item -> Map.of("name", item.getKey(), "action", item.getValue().text()))
                    .toList()));
  }

  private static String verb(Action action) {
    return switch (action) {
      case PUBLISHED -> "Published";
      case DESCRIBED -> "Changed the metadata of";
      case DELETED -> "Deleted";
      case ROLLED_BACK -> "Rolled back";
    };
  }

  /** Returns the event for a rollout that is halted with this plan, because of one of its items. */
  public static Notification halted(String namespace, String item, RolloutPlan plan) {
    String reason = Outbox.truncate(plan.why().without(ReasonKind.CLIENT_MESSAGE).text());
    int percent = plan.audience().percent();
    return new Notification(
        EventType.ROLLOUT_HALTED,
        namespace,
        Notification.summary("The rollout of " + item + " halted at " + percent + "%", "", reason),
        Map.of("item", item, "percent", percent, "reason", reason));
  }

  /** Returns the one event for the items of an aborted rollout. */
  static Notification aborted(String namespace, List<String> names, Publication publication) {
    ItemNames items = new ItemNames(names);
    return new Notification(
        EventType.ROLLOUT_ABORTED,
        namespace,
        Notification.summary(
            "Aborted the rollout of " + items.summary(),
            publication.author(),
            publication.message()),
        Map.of(
            "author", publication.author(),
            "message", Outbox.truncate(publication.message()),
            "itemCount", names.size(),
            "items", items.listed().stream().map(name -> Map.of("name", name)).toList()));
  }
}
