package dev.muster.bridge.follow;

import dev.muster.bridge.follow.NamespaceSetup.SetupWebhook;
import dev.muster.outbound.HttpUrl;
import dev.muster.outbound.RemoteException;
import dev.muster.outbox.Webhook;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Limits;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Turns a standby's dormant webhooks into its own. The revision that creates a webhook identifies
 * its queue, so the promotion only lists them, and each is then created by a write of its own.
 */
record FollowedWebhooks(StandbyRecord record) {
  /** As many as a namespace can have. */
  static final int WEBHOOKS_MAX = 10;

  /** The webhooks that a promotion has yet to create, by name. */
  record Waiting(NavigableMap<String, Webhook.Settings> byName) {}

  /** Fails unless a promotion could store the webhooks. */
  static void check(List<SetupWebhook> webhooks) {
    Limits.requireAtMost("namespace.webhooks", webhooks.size(), WEBHOOKS_MAX, "webhooks");
    for (SetupWebhook webhook : webhooks) {
      if (!NamespaceNodes.isName(webhook.name())) {
        throw new RemoteException("The other region has sent an invalid name of a webhook.");
      }
      HttpUrl.parse(webhook.url(), "secret");
      settings(webhook, Map.of()).attributes();
    }
  }

  /** Returns the names of the dormant webhooks that the standby's own ones would keep out. */
  List<String> displaced(StandbyRecord.Dormant dormant) {
    Set<String> names = new HashSet<>();
    Webhook.list(record.state(), record.namespace()).forEach(own -> names.add(own.name()));
    StandbyNodes.dormantWebhooks(record.state(), record.namespace()).forEach(names::remove);
    List<String> displaced = new ArrayList<>();
    for (SetupWebhook webhook : dormant.webhooks()) {
      if (names.size() >= WEBHOOKS_MAX || !names.add(webhook.name())) {
        displaced.add(webhook.name());
      }
    }
    return displaced;
  }

  /** Returns the changes of the promotion, which also delete a former primary's stale webhooks. */
  List<Change> promote(StandbyRecord.Dormant dormant) {
    List<Change> changes = new ArrayList<>();
    for (String name : StandbyNodes.dormantWebhooks(record.state(), record.namespace())) {
      if (Webhook.find(record.state(), record.namespace(), name) != null) {
        changes.add(new Change.Delete(Webhook.path(record.namespace(), name)));
      }
    }
    NavigableMap<String, Webhook.Settings> waiting = new TreeMap<>();
    dormant
        .webhooks()
        .forEach(each -> waiting.put(each.name(), settings(each, dormant.credentials())));
    displaced(dormant).forEach(waiting::remove);
    changes.addAll(store(waiting));
    return changes;
  }

  /** Returns the changes that create the next waiting webhook, which are none if there is none. */
  List<Change> createNext() {
    Waiting stored = record.waitingWebhooks();
    if (stored == null) {
      return List.of();
    }
    NavigableMap<String, Webhook.Settings> waiting = new TreeMap<>(stored.byName);
    Path path = Webhook.path(record.namespace(), waiting.firstKey());
    Webhook.Settings settings = Objects.requireNonNull(waiting.remove(waiting.firstKey()));
    List<Change> changes = new ArrayList<>(store(waiting));
    if (record.state().tree().find(path) == null) {
      changes.add(new Change.Ensure(path.parent(), NodeLifetime.persistent()));
      changes.add(
          new Change.Create(
              path, Bytes.EMPTY, settings.attributes(), NodeLifetime.persistent(), false));
    }
    return Collections.unmodifiableList(changes);
  }

  private List<Change> store(NavigableMap<String, Webhook.Settings> waiting) {
    return waiting.isEmpty()
        ? record.delete(StandbyRecord.WAITING_WEBHOOKS)
        : record.put(StandbyRecord.WAITING_WEBHOOKS, new Waiting(waiting));
  }

  private static Webhook.Settings settings(SetupWebhook webhook, Map<String, String> encrypted) {
    return new Webhook.Settings(
        webhook.url(),
        Webhook.Format.valueOf(webhook.format()),
        webhook.events(),
        encrypted.getOrDefault(Webhook.credentialOwner(webhook.name(), "url"), ""),
        encrypted.getOrDefault(Webhook.credentialOwner(webhook.name(), "secret"), ""));
  }
}
