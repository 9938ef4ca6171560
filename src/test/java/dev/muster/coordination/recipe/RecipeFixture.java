package dev.muster.coordination.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteQueues;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** An in-memory store with a namespace, and helpers that open and expire sessions. */
abstract class RecipeFixture {
  static final String NAMESPACE = "shop";

  final LocalStore store = new LocalStore();
  final OptimisticWriter writer = new OptimisticWriter(store, new WriteQueues());
  private long lastSessionId;

  @BeforeEach
  void createNamespace() {
    submit(new Change.Ensure(NamespaceNodes.path(NAMESPACE), NodeLifetime.persistent()));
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
        Reply.Done.class,
        store.submitFromOtherNode(new Command.Transact(List.of(), List.of(changes))));
  }

  long openSession() {
    long id = ++lastSessionId;
    assertInstanceOf(
        Reply.Done.class,
        store.submitFromOtherNode(
            new Command.OpenSession(id, 5_000, "test", Bytes.wrap(new byte[] {1}))));
    return id;
  }

  void expire(long... ids) {
    for (long id : ids) {
      store.submitFromOtherNode(new Command.CloseSessions(List.of(), List.of(id)));
    }
  }

  static <T> T get(CompletableFuture<T> future) {
    try {
      return future.get(20, TimeUnit.SECONDS);
    } catch (ExecutionException failure) {
      throw new CompletionException(failure.getCause());
    } catch (Exception unexpected) {
      throw new AssertionError(unexpected);
    }
  }

  static MusterException assertRejected(ErrorCode code, CompletableFuture<?> future) {
    Throwable cause = assertThrows(CompletionException.class, () -> get(future)).getCause();
    MusterException error = assertInstanceOf(MusterException.class, cause);
    assertEquals(code, error.code());
    return error;
  }

  static void assertUnknownSession(CompletableFuture<?> future) {
    Throwable cause = assertThrows(CompletionException.class, () -> get(future)).getCause();
    assertEquals(ErrorCode.UNKNOWN_SESSION, assertInstanceOf(MusterException.class, cause).code());
  }
}
