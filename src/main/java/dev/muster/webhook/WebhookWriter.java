package dev.muster.webhook;

import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Effect;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.secret.CredentialScope;
import dev.muster.config.secret.Credentials;
import dev.muster.config.write.PlanWriter;
import dev.muster.config.write.PlannedWrite;
import dev.muster.config.write.Preconditions;
import dev.muster.error.ErrorCode;
import dev.muster.outbound.HttpUrl;
import dev.muster.outbox.Delivery;
import dev.muster.outbox.EventType;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.Webhook;
import dev.muster.outbox.Webhook.Format;
import dev.muster.outbox.Webhook.Settings;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Creates, changes and deletes webhooks, and queues test events and failed events. */
@Singleton
public class WebhookWriter {
  public static final int PER_NAMESPACE_MAX = 10;

  private static final Settings DEFAULTS = new Settings("", Format.STANDARD, List.of(), "", "");

  private final ReplicatedStore store;
  private final Credentials credentials;
  private final WebhookUrls urls;

  WebhookWriter(ReplicatedStore store, Credentials credentials) {
    this.store = store;
    this.credentials = credentials;
    this.urls = new WebhookUrls(credentials);
  }

  /** Creates or changes a webhook. A secret or a Slack URL needs a master key. */
  public CompletableFuture<WriteResult> put(
      String namespace, String name, WebhookSpec spec, Precondition precondition) {
    return PlanWriter.runOnWorker(
        store, PlanWriter.ATTEMPTS_MAX, state -> put(state, namespace, name, spec, precondition));
  }

  private PlannedWrite put(
      State state, String namespace, String name, WebhookSpec spec, Precondition precondition) {
    Preconditions.requireNamespace(state, namespace);
    Path path = Webhook.path(namespace, name);
    Node node = state.tree().find(path);
    Preconditions.check(precondition, describe(name), node);
    Webhook existing = Webhook.find(state, namespace, name);
    if (existing == null) {
      int count = Webhook.list(state, namespace).size();
      Limits.requireAtMost("namespace.webhooks", count + 1L, PER_NAMESPACE_MAX, "webhooks");
    } else if (spec.secret() == null && !existing.settings().encryptedSecret().isEmpty()) {
      requireSameUrl(state, existing, spec.url());
    }
    List<Guard> guards = new ArrayList<>();
    guards.add(new Guard.Exists(NamespaceNodes.path(namespace)));
    guards.add(
        state.tree().find(path.parent()) == null
            ? new Guard.Absent(path.parent())
            : new Guard.Unchanged(path.parent(), state.revision()));
    List<Change> changes = new ArrayList<>();
    Settings settings =
        merge(
            existing == null ? null : existing.settings(),
            spec,
            secret ->
                credentials.encrypt(
                    state,
                    namespace,
                    Webhook.credentialOwner(name, "secret"),
                    secret,
                    guards,
                    changes));
    if (spec.url() != null) {
      settings = urls.withUrl(state, namespace, name, settings, spec.url(), guards, changes);
    }
    // A write of the same settings gives them a new revision, which resumes a disabled webhook.
    if (node != null
        && existing != null
        && existing.settings().equals(settings)
        && !new Outbox(state, existing).isDisabled()) {
      return PlannedWrite.unchanged(guards, node);
    }
    changes.add(new Change.Ensure(path.parent(), NodeLifetime.persistent()));
    changes.add(new Change.Put(path, Bytes.EMPTY, settings.attributes()));
    return PlannedWrite.put(guards, changes, node == null ? Effect.CREATED : Effect.REPLACED);
  }

  /**
   * Fails if the URL changes, because its new receiver could replay signed requests to the old one.
   */
  private void requireSameUrl(State state, Webhook webhook, @Nullable HttpUrl url) {
    if (url != null && !urls.decrypt(state, webhook).equals(url.uri().toString())) {
      throw CredentialScope.requiredAgain("secret", List.of("url"));
    }
  }

  /** Applies a spec, except for its URL. The function encrypts the signing secret. */
  private static Settings merge(
      @Nullable Settings existing, WebhookSpec spec, UnaryOperator<String> encrypt) {
    Settings before = existing == null ? DEFAULTS : existing;
    Format format = Objects.requireNonNullElse(spec.format(), before.format());
    if (spec.url() == null && (existing == null || format != before.format())) {
      throw new Rejected(
              ErrorCode.MISSING_FIELD,
              "The field 'url' is required to create a webhook or to change its format.",
              Map.of("field", "url"))
          .toException();
    }
    String secret = spec.secret();
    return new Settings(
        before.url(),
        format,
        Objects.requireNonNullElse(spec.events(), before.events()),
        before.encryptedUrl(),
        secret == null ? before.encryptedSecret() : secret.isEmpty() ? "" : encrypt.apply(secret));
  }

  /** Deletes a webhook. The leader then removes its queue and delivery log. */
  public CompletableFuture<WriteResult> delete(
      String namespace, String name, Precondition precondition) {
    Path path = Webhook.path(namespace, name);
    return PlanWriter.run(
        store,
        state -> {
          Webhook webhook = require(state, namespace, name);
          Preconditions.check(precondition, describe(name), state.tree().find(path));
          return PlannedWrite.deletion(
              List.of(new Guard.Modified(path, webhook.revision())),
              List.of(new Change.Delete(path)));
        });
  }

  /**
   * Queues a test event, whatever the webhook's filters. Fails if the webhook is disabled or its
   * queue is full.
   */
  public CompletableFuture<WriteResult> test(String namespace, String name, String author) {
    Notification event =
        new Notification(
            EventType.WEBHOOK_TEST,
            namespace,
            Notification.summary("Test of the webhook " + name, author, ""),
            Map.of("webhook", name, "author", author));
    return PlanWriter.run(
        store,
        state -> {
          Outbox outbox = new Outbox(state, require(state, namespace, name));
          requireAcceptsEvents(outbox);
          Guard exists = new Guard.Created(Webhook.path(namespace, name), outbox.webhook().id());
          return PlannedWrite.put(List.of(exists), outbox.add(event), Effect.CREATED);
        });
  }

  /**
   * Lets the leader send the next event at once. It gives the settings a new revision, which ends a
   * backoff, a {@code Retry-After} and the effect of a 410 or a restore.
   */
  public CompletableFuture<WriteResult> retry(String namespace, String name) {
    Path path = Webhook.path(namespace, name);
    return PlanWriter.run(
        store,
        state -> {
          Webhook webhook = require(state, namespace, name);
          return PlannedWrite.put(
              List.of(new Guard.Modified(path, webhook.revision())),
              List.of(new Change.Put(path, Bytes.EMPTY, webhook.settings().attributes())),
              Effect.REPLACED);
        });
  }

  /**
   * Queues a failed event again, with the same id and body. Fails if the event has another status,
   * the webhook is disabled or its queue is full.
   */
  public CompletableFuture<WriteResult> resend(String namespace, String name, String deliveryId) {
    return PlanWriter.run(
        store,
        state -> {
          Outbox outbox = new Outbox(state, require(state, namespace, name));
          Delivery failed = requireFailed(outbox, deliveryId);
          requireAcceptsEvents(outbox);
          return PlannedWrite.put(
              List.of(new Guard.Exists(outbox.logPath(failed))),
              outbox.requeue(failed),
              Effect.CREATED);
        });
  }

  private static Delivery requireFailed(Outbox outbox, String id) {
    Delivery delivery =
        outbox.newestFirst().filter(each -> each.id().equals(id)).findFirst().orElse(null);
    if (delivery == null) {
      throw new Rejected(ErrorCode.UNKNOWN_DELIVERY, "The delivery log has no event with this id.")
          .toException();
    }
    if (delivery.status() != Delivery.Status.FAILED) {
      throw new Rejected(
              ErrorCode.INAPPLICABLE_CHANGE,
              "The event is %s. Only a failed event can be sent again."
                  .formatted(delivery.status().text()))
          .toException();
    }
    if (delivery.data().equals(Bytes.EMPTY)) {
      throw new Rejected(
              ErrorCode.INAPPLICABLE_CHANGE,
              "The event failed under an earlier release of Muster, which did not keep its body.")
          .toException();
    }
    return delivery;
  }

  private static void requireAcceptsEvents(Outbox outbox) {
    if (outbox.isDisabled()) {
      throw new Rejected(
              ErrorCode.INAPPLICABLE_CHANGE,
              "The webhook is disabled, because its receiver responded with 410 or it was restored from a backup. Retry it or save it again to resume.")
          .toException();
    }
    if (outbox.isFull()) {
      throw new Rejected(
              ErrorCode.QUEUE_FULL,
              "The webhook has %d pending deliveries. Its delivery log shows why."
                  .formatted(outbox.pendingCount()))
          .toException();
    }
  }

  /** Returns a webhook, or fails if it or its namespace does not exist. */
  public static Webhook require(State state, String namespace, String name) {
    Preconditions.requireNamespace(state, namespace);
    Webhook webhook = Webhook.find(state, namespace, name);
    if (webhook == null) {
      throw new Rejected(ErrorCode.UNKNOWN_WEBHOOK, "Webhook '" + name + "' does not exist.")
          .toException();
    }
    return webhook;
  }

  private static String describe(String name) {
    return "the webhook '" + name + "'";
  }
}
