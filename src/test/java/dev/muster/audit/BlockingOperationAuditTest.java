package dev.muster.audit;

import static dev.muster.concurrent.Blocking.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.identity.Identity;
import dev.muster.access.ratelimit.RateLimiter;
import dev.muster.access.role.Authorizer;
import dev.muster.cluster.Await;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Policy;
import dev.muster.service.RateLimits;
import dev.muster.service.Versioned;
import dev.muster.store.replicated.LocalStore;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.smallrye.mutiny.Uni;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An operation that runs on a virtual thread leaves one audit record, however it ends. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BlockingOperationAuditTest extends AuditLogFixture {
  private final LocalStore store = new LocalStore(clock::get, Runnable::run);
  private AuditLog log;

  @BeforeEach
  void openLog() throws IOException {
    log = open(UNLIMITED);
  }

  @AfterEach
  void close() {
    log.close();
    store.close();
  }

  @Test
  void aCancelledRequestIsAuditedAndTakesNoFurtherStep() throws IOException {
    var started = new CompletableFuture<Boolean>();
    var ended = new CompletableFuture<Boolean>();
    var wentOn = new AtomicBoolean();
    Supplier<Versioned<String>> body =
        () -> {
          try {
            started.complete(true);
            String value = await(new CompletableFuture<String>());
            wentOn.set(true);
            return Versioned.of(value);
          } finally {
            ended.complete(true);
          }
        };
    var request = run(Identity.ANYONE, body).subscribe().with(_ -> {});
    started.join();

    request.cancel();

    ended.join();
    assertFalse(wentOn.get());
    Await.until("the audit record", () -> !searchAll(log, AuditFilter.ALL).isEmpty());
    assertOnlyRecord("unknown");
  }

  @Test
  void aResultWaitsForItsRecord() throws IOException {
    assertEquals("a", await(run(Identity.ANYONE, () -> Versioned.at(7, "a"))).get());
    assertOnlyRecord("done");
  }

  @Test
  void aFailedStepKeepsItsError() throws IOException {
    var error = new MusterException(ErrorCode.NOT_FOUND, "Missing.");
    assertEquals(
        ErrorCode.NOT_FOUND,
        failure(run(Identity.ANYONE, () -> await(CompletableFuture.failedFuture(error)))));
    assertOnlyRecord("failed");
  }

  @Test
  void aRefusedBodyDoesNotRun() throws IOException {
    var guest = new Identity(Identity.Kind.CERTIFICATE, "guest", List.of());
    var hasRun = new AtomicBoolean();
    assertEquals(
        ErrorCode.NOT_ALLOWED,
        failure(run(guest, () -> Versioned.of("" + hasRun.getAndSet(true)))));
    assertFalse(hasRun.get());
    assertOnlyRecord("refused");
  }

  private Uni<Versioned<String>> run(Identity identity, Supplier<Versioned<String>> body) {
    var limits =
        new RateLimits(AuthenticationMode.TOKENS, new RateLimiter(), new SimpleMeterRegistry());
    var policy = new Policy(store, new Authorizer(), limits, log);
    return new Call(policy, new Caller(identity, "127.0.0.1", "", null, Map.of()))
        .perform(Action.BRIDGE_PUT, Addresses.namespace("shop"))
        .runBlocking(body);
  }

  private static ErrorCode failure(Uni<?> result) {
    return assertThrows(MusterException.class, () -> await(result)).code();
  }

  private void assertOnlyRecord(String outcome) throws IOException {
    List<String> lines = searchAll(log, AuditFilter.ALL);
    assertEquals(1, lines.size(), lines.toString());
    assertTrue(lines.getFirst().contains("\"action\":\"bridge.put\""), lines.getFirst());
    assertTrue(lines.getFirst().contains("\"outcome\":\"" + outcome + "\""), lines.getFirst());
  }
}
