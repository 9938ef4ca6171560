package dev.muster.coordination.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.Steps;
import dev.muster.store.replicated.Turns;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** An in-memory store with a namespace, and helpers that open and expire sessions. */
abstract class RecipeWorld {
  static final String NAMESPACE = "shop";

  final LocalStore store = new LocalStore();
  final Steps steps = new Steps(store, new Turns());
  private long sessions;

  @BeforeEach
  void createNamespace() {
    submit(new Change.Ensure(NamespaceNodes.path(NAMESPACE), Life.persistent()));
  }

  @AfterEach
  void close() {
    store.close();
  }

  State state() {
    return store.local();
  }

  void submit(Change... changes) {
    assertInstanceOf(
        Reply.Done.class, store.submitElsewhere(new Command.Transact(List.of(), List.of(changes))));
  }

  long session() {
    long id = ++sessions;
    assertInstanceOf(
        Reply.Done.class,
        store.submitElsewhere(
            new Command.OpenSession(id, 5_000, "test", Bytes.wrap(new byte[] {1}))));
    return id;
  }

  void kill(long... ids) {
    for (long id : ids) {
      store.submitElsewhere(new Command.CloseSessions(List.of(), List.of(id)));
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

  static MusterException refused(ErrorCode reason, CompletableFuture<?> future) {
    Throwable cause = assertThrows(CompletionException.class, () -> get(future)).getCause();
    MusterException refusal = assertInstanceOf(MusterException.class, cause);
    assertEquals(reason, refusal.code());
    return refusal;
  }

  static void refusedWithoutSession(CompletableFuture<?> future) {
    Throwable cause = assertThrows(CompletionException.class, () -> get(future)).getCause();
    assertEquals(ErrorCode.UNKNOWN_SESSION, assertInstanceOf(MusterException.class, cause).code());
  }
}
