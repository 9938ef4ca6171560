package dev.muster.webhook.service;

import static dev.muster.concurrent.Blocking.await;
import static dev.muster.concurrent.Blocking.runOnWorker;

import dev.muster.config.ListPage;
import dev.muster.config.WriteResult;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.outbound.HttpUrl;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.outbox.Delivery;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.Webhook;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Deleted;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.ServiceOperation;
import dev.muster.service.Versioned;
import dev.muster.service.config.WriteResults;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.webhook.WebhookSpec;
import dev.muster.webhook.WebhookUrls;
import dev.muster.webhook.WebhookWriter;
import dev.muster.webhook.service.WebhookViews.WebhookDelivery;
import dev.muster.webhook.service.WebhookViews.WebhookDeliveryPage;
import dev.muster.webhook.service.WebhookViews.WebhookInfo;
import dev.muster.webhook.service.WebhookViews.WebhookList;
import dev.muster.webhook.service.WebhookViews.WebhookWritten;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.function.Function;

/**
 * Manages webhooks. Every operation needs {@code admin} on the whole namespace, because a webhook
 * reports all of it.
 */
@Singleton
public class WebhookService {
  private final WebhookWriter writer;
  private final WebhookUrls urls;
  private final BlockingQueries queries;
  private final OutboundPolicy outbound;

  WebhookService(
      WebhookWriter writer, WebhookUrls urls, BlockingQueries queries, OutboundPolicy outbound) {
    this.writer = writer;
    this.urls = urls;
    this.queries = queries;
    this.outbound = outbound;
  }

  /** Identifies a webhook. The constructor validates the names. */
  public record WebhookKey(String namespace, String name) {
    public WebhookKey {
      NamespaceChecks.requireName(namespace);
      if (!NamespaceNodes.isName(name)) {
        throw new MusterException(
            ErrorCode.INVALID_NAME, "A webhook's name must be " + NamespaceNodes.NAME_RULE + ".");
      }
    }
  }

  public Uni<Versioned<WebhookList>> list(Call call, String namespace, ReadOptions options) {
    return read(
        call,
        NamespaceChecks.requireName(namespace),
        options,
        state ->
            new WebhookList(
                namespace,
                Webhook.list(state, namespace).stream()
                    .map(webhook -> WebhookInfo.of(new Outbox(state, webhook), urls))
                    .toList()));
  }

  public Uni<Versioned<WebhookInfo>> get(Call call, WebhookKey key, ReadOptions options) {
    return read(call, key.namespace, options, state -> WebhookInfo.of(outbox(state, key), urls))
        .map(result -> result.withVersion(result.get().revision()));
  }

  /** Lists the pending and the most recent finished deliveries, newest first. */
  public Uni<Versioned<WebhookDeliveryPage>> deliveries(
      Call call, WebhookKey key, Cursor cursor, ReadOptions options) {
    return read(
        call,
        key.namespace,
        options,
        state -> {
          ListPage<Delivery> page =
              ListPage.of(
                  outbox(state, key)
                      .newestFirst()
                      .filter(
                          d -> cursor.after().isEmpty() || d.key().compareTo(cursor.after()) < 0),
                  cursor.limit());
          return new WebhookDeliveryPage(
              page.entries().stream().map(WebhookDelivery::of).toList(),
              page.next(last -> cursor.next(last.key())));
        });
  }

  /** Creates or changes a webhook. Fails if its host is outside {@code muster.outbound.allow}. */
  public Uni<Versioned<WebhookWritten>> put(
      Call call, WebhookKey key, WebhookSpec spec, Precondition precondition) {
    return perform(call, Action.WEBHOOK_PUT, key.namespace)
        .runBlocking(() -> {
          HttpUrl url = spec.url();
          if (url != null) {
            runOnWorker(() -> outbound.checkHost("url", url.host()));
          }
          WriteResult.Written write =
              WriteResults.written(await(writer.put(key.namespace, key.name, spec, precondition)));
          return WriteResults.versioned(write, written(key, write, WriteResults.effectName(write)));
        });
  }

  public Uni<Versioned<Deleted>> delete(Call call, WebhookKey key, Precondition precondition) {
    return perform(call, Action.WEBHOOK_DELETE, key.namespace)
        .submit(
            () -> writer.delete(key.namespace, key.name, precondition),
            result -> WriteResults.deleted(result, key.name));
  }

  /** Queues a test event. Its result appears in the delivery log. */
  public Uni<Versioned<WebhookWritten>> test(Call call, WebhookKey key) {
    return perform(call, Action.WEBHOOK_TEST, key.namespace)
        .submit(
            () -> writer.test(key.namespace, key.name, call.author()),
            result -> outcome(key, result, "queued"));
  }

  /** Ends the wait for the next attempt, and resumes a disabled webhook. */
  public Uni<Versioned<WebhookWritten>> retry(Call call, WebhookKey key) {
    return perform(call, Action.WEBHOOK_RETRY, key.namespace)
        .submit(
            () -> writer.retry(key.namespace, key.name), result -> outcome(key, result, "resumed"));
  }

  /** Queues a failed event again. */
  public Uni<Versioned<WebhookWritten>> resend(Call call, WebhookKey key, String deliveryId) {
    return perform(call, Action.WEBHOOK_RESEND, key.namespace)
        .submit(
            () -> writer.resend(key.namespace, key.name, deliveryId),
            result -> outcome(key, result, "queued"));
  }

  private static Versioned<WebhookWritten> outcome(
      WebhookKey key, WriteResult result, String name) {
    WriteResult.Written write = WriteResults.written(result);
    return Versioned.at(write.revision(), written(key, write, name));
  }

  private <T> Uni<Versioned<T>> read(
      Call call, String namespace, ReadOptions options, Function<State, T> reader) {
    return perform(call, Action.ADMIN_READ, namespace)
        .run(() ->
            queries.readOnWorker(
                call,
                options,
                state -> {
                  NamespaceChecks.requireExists(state, namespace);
                  return reader.apply(state);
                }));
  }

  private static ServiceOperation perform(Call call, Action action, String namespace) {
    return call.perform(action, Addresses.namespace(namespace));
  }

  private static Outbox outbox(State state, WebhookKey key) {
    return new Outbox(state, WebhookWriter.require(state, key.namespace, key.name));
  }

  private static WebhookWritten written(WebhookKey key, WriteResult.Written write, String result) {
    return new WebhookWritten(key.namespace, key.name, write.stat().modifiedRevision(), result);
  }
}
