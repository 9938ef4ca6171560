package dev.muster.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.error.ErrorCode;
import dev.muster.outbox.Delivery;
import dev.muster.outbox.Delivery.Attempt;
import dev.muster.outbox.Delivery.Status;
import dev.muster.outbox.EventType;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.Webhook;
import dev.muster.outbox.WebhookFixture;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Path;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.SteppedThreads;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DispatcherTest {
  private record Request(Webhook webhook, Delivery delivery, CompletableFuture<Attempt> result) {}

  private final WebhookFixture fixture = new WebhookFixture();
  private final Deque<Request> inFlight = new ArrayDeque<>();
  private final SteppedThreads threads = new SteppedThreads();
  private final Dispatcher webhooks =
      new Dispatcher(
          fixture.store,
          (state, webhook, delivery) -> {
            inFlight.add(new Request(webhook, delivery, new CompletableFuture<>()));
            return inFlight.getLast().result;
          });
  private final JobRunner dispatcher = newLeader();

  private final WebhookWriter writer =
      new WebhookWriter(fixture.store, new Credentials(new Secrets(TestMasterKeys.of("a"))));

  private JobRunner newLeader() {
    return fixture.lead(webhooks.runner(threads));
  }

  @BeforeEach
  void createWebhook() {
    fixture.putWebhook("a");
  }

  private List<Change> event(String summary) {
    return Outbox.emit(
        fixture.store.local(),
        new Notification(EventType.CONFIG_PUBLISHED, "shop", summary, Map.of()));
  }

  private void emit(String... summaries) {
    List.of(summaries).forEach(summary -> fixture.commit(event(summary)));
  }

  /** Responds to the oldest request in flight, and returns its event. */
  private Delivery respond(int status) {
    return respond(status, 0);
  }

  private Delivery respond(int status, long retryAfterMillis) {
    Request request = inFlight.remove();
    request.result.complete(
        new Attempt(
            fixture.nowMillis,
            status,
            status == 200 ? "" : "failed",
            retryAfterMillis,
            request.webhook.revision()));
    threads.settle();
    return request.delivery;
  }

  private List<Status> statuses() {
    return fixture.deliveries("a").stream().map(Delivery::status).toList();
  }

  @Test
  void aRestoredWebhookSendsNothingUntilItIsSavedAgain() {
    fixture.commit(List.of(fixture.outbox("a").webhook().markRestored()));
    emit("1");
    dispatcher.tick(0);
    assertEquals(0, inFlight.size());
    assertTrue(fixture.outbox("a").error().contains("restored"));

    writer
        .put("shop", "a", new WebhookSpec(null, null, null, null), new Precondition.None())
        .join();
    dispatcher.tick(250);
    assertEquals("1", respond(200).summary());
  }

  @Test
  void deliversInOrderOneAtATime() {
    emit("1", "2");
    dispatcher.tick(0);
    dispatcher.tick(250);
    assertEquals(1, inFlight.size());
    assertEquals("1", respond(200).summary());
    assertEquals("2", respond(200).summary());
    assertEquals(List.of(Status.DELIVERED, Status.DELIVERED), statuses());
    assertEquals(2, webhooks.attempts(Status.DELIVERED));
  }

  @Test
  void retriesTheSameEventWithExponentialBackoff() {
    emit("1", "2");
    Delivery first = fixture.outbox("a").next();
    List<Long> seconds = new ArrayList<>();
    for (long second = 0; second <= 200; second++) {
      dispatcher.tick(second * 1_000);
      if (!inFlight.isEmpty()) {
        Delivery attempt = respond(503);
        assertEquals(first.id(), attempt.id());
        assertEquals(first.revision(), attempt.revision());
        seconds.add(second);
      }
    }
    assertEquals(List.of(0L, 1L, 3L, 7L, 15L, 31L, 63L, 123L, 183L), seconds);
    assertEquals(9, fixture.outbox("a").next().attempts());

    fixture.putWebhook("a", "config.*");
    dispatcher.tick(200_000);
    assertEquals(1, inFlight.size(), "new settings end the backoff");
  }

  @Test
  void hangingWebhookDelaysNoOther() {
    fixture.putWebhook("b");
    emit("1", "2");
    dispatcher.tick(0);
    assertEquals("a", inFlight.remove().webhook.name());
    respond(200);
    respond(200);
    assertEquals(2, fixture.outbox("a").pendingCount());
    assertEquals(0, fixture.outbox("b").pendingCount());
  }

  @Test
  void newLeaderRepeatsAnUncommittedAttemptAndThenDeliversTheQueue() {
    emit("1", "2", "3");
    dispatcher.tick(0);
    JobRunner successor = newLeader();
    Delivery late = respond(200);
    assertEquals(Collections.nCopies(3, Status.PENDING), statuses(), "the old leader is fenced");
    successor.tick(0);
    assertEquals(late, respond(200), "the same ID and body");
    assertEquals("2", respond(200).summary());
    assertEquals("3", respond(200).summary());
    assertEquals(Collections.nCopies(3, Status.DELIVERED), statuses());
  }

  @Test
  void givesUpOnAnOldEvent() {
    emit("1");
    fixture.nowMillis += Dispatcher.AGE_MILLIS_MAX;
    emit("2");
    dispatcher.tick(0);
    respond(500);
    respond(500);
    assertEquals(List.of(Status.FAILED, Status.PENDING), statuses());
  }

  @Test
  void givesUpOnARejectedBody() {
    emit("1", "2");
    for (int i = 0; i < Dispatcher.REJECTED_ATTEMPTS_MAX; i++) {
      dispatcher.tick(i * Dispatcher.RETRY_MILLIS_MAX);
      assertEquals("1", respond(413).summary());
    }
    respond(200);
    assertEquals(List.of(Status.FAILED, Status.DELIVERED), statuses());
    assertEquals(
        List.of("1"), fixture.outbox("a").failed().stream().map(Delivery::summary).toList());
  }

  @Test
  void boundsTheQueueAndTheLog() {
    for (int i = 0; i < Outbox.PENDING_MAX + 3; i++) {
      emit("" + i);
    }
    assertEquals(Outbox.PENDING_MAX, fixture.outbox("a").pendingCount());
    assertEquals(3, fixture.outbox("a").droppedCount());
    dispatcher.tick(0);
    while (!inFlight.isEmpty()) {
      respond(200);
    }
    List<Delivery> log = fixture.deliveries("a");
    assertEquals(Outbox.LOG_ENTRIES_MAX, log.size());
    assertEquals("" + (Outbox.PENDING_MAX - 1), log.get(log.size() - 1).summary());
  }

  @Test
  void eventThatRacesWithADeletionIsNotSentToASuccessor() {
    List<Change> late = event("1");
    new Namespaces(fixture.store).delete("shop", false, new Precondition.None()).join();
    assertEquals(List.of(), Webhook.listAll(fixture.store.local()));
    fixture.putWebhook("a");
    fixture.commit(late);
    dispatcher.tick(0);
    assertTrue(inFlight.isEmpty());
    assertEquals(Map.of(), fixture.store.local().tree().find(Outbox.ALL).children());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyLeaderWaitsForRetryAfter(boolean isLastAttempt) {
    emit("1");
    fixture.nowMillis += isLastAttempt ? Dispatcher.AGE_MILLIS_MAX : 0;
    emit("2");
    dispatcher.tick(100_000);
    respond(429, 30_000);
    dispatcher.tick(130_000);
    assertTrue(inFlight.isEmpty());
    dispatcher.tick(131_000);
    respond(429, 30_000);

    JobRunner successor = newLeader();
    successor.tick(29_999);
    assertTrue(inFlight.isEmpty());
    successor.tick(30_000);
    assertEquals(1, inFlight.size());
  }

  @Test
  void goneDisablesTheWebhookUntilItIsSaved() {
    emit("1", "2");
    dispatcher.tick(0);
    respond(410);
    dispatcher.tick(Dispatcher.AGE_MILLIS_MAX);
    JobRunner successor = newLeader();
    successor.tick(0);
    assertTrue(inFlight.isEmpty());

    fixture.putWebhook("a");
    successor.tick(0);
    assertEquals("1", respond(200).summary());
    assertEquals("2", respond(200).summary());
  }

  @ParameterizedTest
  @CsvSource({"500, 0", "429, 3600000", "410, 0"})
  void retryEndsEveryKindOfWait(int status, long retryAfterMillis) {
    emit("1");
    dispatcher.tick(0);
    respond(status, retryAfterMillis);
    dispatcher.tick(1);
    assertTrue(inFlight.isEmpty());

    Webhook.Settings settings = fixture.outbox("a").webhook().settings();
    writer.retry("shop", "a").join();
    dispatcher.tick(2);
    assertEquals("1", respond(200).summary());
    assertEquals(settings, fixture.outbox("a").webhook().settings());
  }

  @Test
  void resendsAFailedEventUnchangedAfterAFullLogOfSuccesses() {
    Delivery first = failEvent();
    for (int i = 0; i <= Outbox.LOG_ENTRIES_MAX; i++) {
      emit("" + i);
      dispatcher.tick(0);
      respond(200);
    }
    Webhook webhook = fixture.outbox("a").webhook();
    for (int status : List.of(500, 200)) {
      assertInstanceOf(WriteResult.Written.class, writer.resend("shop", "a", first.id()).join());
      assertEquals(ErrorCode.INAPPLICABLE_CHANGE, resendError(first.id()), "it is queued once");
      dispatcher.tick(0);
      Delivery again = respond(status);
      assertEquals(first.id(), again.id());
      assertEquals(Payloads.render(webhook, first), Payloads.render(webhook, again));
    }
    assertEquals(Collections.nCopies(Outbox.LOG_ENTRIES_MAX, Status.DELIVERED), statuses());
    assertEquals(ErrorCode.INAPPLICABLE_CHANGE, resendError(first.id()));
    assertEquals(ErrorCode.UNKNOWN_DELIVERY, resendError("msg_0"));
  }

  @Test
  void doesNotResendAnEventWhoseBodyWasNotKept() {
    Delivery failed = failEvent();
    Path logged = fixture.outbox("a").logPath(failed);
    var attributes = fixture.store.local().tree().find(logged).attributes();
    fixture.commit(List.of(new Change.Put(logged, Bytes.EMPTY, attributes)));
    assertEquals(ErrorCode.INAPPLICABLE_CHANGE, resendError(failed.id()));
    assertEquals(List.of(Status.FAILED), statuses());
  }

  private Delivery failEvent() {
    var event = new Notification(EventType.CONFIG_PUBLISHED, "shop", "old", Map.of("item", "a"));
    fixture.commit(Outbox.emit(fixture.store.local(), event));
    fixture.nowMillis += Dispatcher.AGE_MILLIS_MAX;
    dispatcher.tick(0);
    return respond(500);
  }

  private ErrorCode resendError(String id) {
    WriteResult result = writer.resend("shop", "a", id).join();
    return assertInstanceOf(WriteResult.Rejected.class, result).code();
  }

  @Test
  void responseToOlderSettingsDoesNotDisable() {
    emit("1");
    dispatcher.tick(0);
    fixture.putWebhook("a", "config.*");
    respond(410);
    dispatcher.tick(0);
    assertEquals(1, inFlight.size());
  }
}
