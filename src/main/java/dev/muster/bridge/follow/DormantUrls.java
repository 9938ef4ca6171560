package dev.muster.bridge.follow;

import dev.muster.bridge.follow.NamespaceSetup.SetupWebhook;
import dev.muster.bridge.follow.StandbyRecord.Dormant;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.PendingEncryption;
import dev.muster.outbound.HttpUrl;
import dev.muster.outbox.Webhook;
import dev.muster.store.core.State;
import dev.muster.store.namespace.StandbyNodes;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Encrypts the URLs of the webhooks that a standby keeps for its promotion. */
@Singleton
class DormantUrls implements PendingEncryption {
  private final Credentials credentials;

  DormantUrls(Credentials credentials) {
    this.credentials = credentials;
  }

  /**
   * Returns the webhooks with only the origin of each URL that may contain a token.
   *
   * @param plain receives those URLs, by the owner for which they must be encrypted
   */
  static List<SetupWebhook> moveUrls(List<SetupWebhook> webhooks, Map<String, String> plain) {
    List<SetupWebhook> moved = new ArrayList<>();
    for (SetupWebhook webhook : webhooks) {
      HttpUrl url = HttpUrl.parse(webhook.url(), "secret");
      if (url.hasPathOrQuery()) {
        plain.put(Webhook.credentialOwner(webhook.name(), "url"), webhook.url());
        moved.add(
            new SetupWebhook(webhook.name(), url.origin(), webhook.format(), webhook.events()));
      } else {
        moved.add(webhook);
      }
    }
    return moved;
  }

  @Override
  public Stream<Rewrite> find(State state, long cleanRevision) {
    return state.tree().children(StandbyNodes.ALL).entrySet().stream()
        .filter(namespace -> namespace.getValue().stat().subtreeRevision() > cleanRevision)
        .map(namespace -> new StandbyRecord(state, namespace.getKey()))
        .filter(record -> !record.isOrphan())
        .flatMap(this::find);
  }

  private Stream<Rewrite> find(StandbyRecord record) {
    Dormant dormant = record.dormant();
    if (dormant == null) {
      return Stream.empty();
    }
    Map<String, String> plain = new TreeMap<>();
    List<SetupWebhook> webhooks = moveUrls(dormant.webhooks(), plain);
    Rewrite rewrite =
        (guards, changes) -> {
          guards.add(record.unchanged());
          Map<String, String> encrypted = new TreeMap<>(dormant.credentials());
          plain.forEach((owner, url) ->
              encrypted.put(
                  owner,
                  credentials.encrypt(
                      record.state(), record.namespace(), owner, url, guards, changes)));
          changes.addAll(
              record.put(
                  StandbyRecord.DORMANT,
                  new Dormant(
                      dormant.recordId(),
                      dormant.hasConsent(),
                      dormant.settings(),
                      webhooks,
                      encrypted)));
        };
    return plain.isEmpty() ? Stream.empty() : Stream.of(rewrite);
  }
}
