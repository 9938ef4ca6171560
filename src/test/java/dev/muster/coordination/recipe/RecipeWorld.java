package dev.muster.coordination.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.coordination.CoordinationException;
import dev.muster.core.Bytes;
import dev.muster.core.Change;
import dev.muster.core.Command;
import dev.muster.core.Life;
import dev.muster.core.Reply;
import dev.muster.core.State;
import dev.muster.ledger.LocalLedger;
import dev.muster.ledger.Steps;
import dev.muster.ledger.Turns;
import dev.muster.namespace.NamespaceNodes;
import dev.muster.session.SessionException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A ledger with a namespace, and sessions that live and die as a test wants. */
abstract class RecipeWorld {
  static final String NAMESPACE = "shop";

  final LocalLedger ledger = new LocalLedger();
  final Steps steps = new Steps(ledger, new Turns());
  private long sessions;

  @BeforeEach
  void createNamespace() {
    submit(new Change.Ensure(NamespaceNodes.path(NAMESPACE), Life.persistent()));
  }

  @AfterEach
  void close() {
    ledger.close();
  }

  State state() {
    return ledger.local();
  }

  void submit(Change... changes) {
    assertInstanceOf(
        Reply.Done.class,
        ledger.submitElsewhere(new Command.Transact(List.of(), List.of(changes))));
  }

  long session() {
    long id = ++sessions;
    assertInstanceOf(
        Reply.Done.class,
        ledger.submitElsewhere(
            new Command.OpenSession(id, 5_000, "test", Bytes.wrap(new byte[] {1}))));
    return id;
  }

  void kill(long... ids) {
    for (long id : ids) {
      ledger.submitElsewhere(new Command.CloseSessions(List.of(), List.of(id)));
    }
  }

  static <T> T get(CompletableFuture<T> future) {
    try {
      return future.get(20, TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      throw new CompletionException(failed.getCause());
    } catch (Exception unexpected) {
      throw new AssertionError(unexpected);
    }
  }

  static CoordinationException refused(
      CoordinationException.Reason reason, CompletableFuture<?> future) {
    Throwable cause = assertThrows(CompletionException.class, () -> get(future)).getCause();
    CoordinationException refusal = assertInstanceOf(CoordinationException.class, cause);
    assertEquals(reason, refusal.reason());
    return refusal;
  }

  static void refusedWithoutSession(CompletableFuture<?> future) {
    Throwable cause = assertThrows(CompletionException.class, () -> get(future)).getCause();
    assertEquals(
        SessionException.Reason.NO_SESSION,
        assertInstanceOf(SessionException.class, cause).reason());
  }
}
