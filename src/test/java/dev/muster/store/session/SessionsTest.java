package dev.muster.store.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

class SessionsTest {
  private final LocalStore store = new LocalStore();
  private final MemoryHeartbeats heartbeats = new MemoryHeartbeats();
  private final Sessions sessions = new Sessions(store, heartbeats);

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void generatesUniqueIdsAndSecrets() {
    Sessions.Opened one = get(sessions.open(5_000, "one"));
    Sessions.Opened two = get(sessions.open(5_000, "two"));

    assertTrue(one.id() > 0);
    assertEquals(32, one.secret().length());
    assertNotEquals(one.id(), two.id());
    assertNotEquals(one.secret(), two.secret());
    assertEquals("one", store.local().sessions().get(one.id()).owner());
    assertFalse(one.toString().contains(one.secret()));
    assertFalse(store.local().sessions().get(one.id()).toString().contains(one.secret()));
  }

  @Test
  void renewsWithoutWritingToLog() {
    Sessions.Opened opened = get(sessions.open(5_000, "test"));
    long applied = store.local().applied();

    assertEquals(5_000, get(sessions.keepAlive(opened.id(), opened.secret())).ttlMillis());
    assertEquals(List.of(opened.id()), heartbeats.renewed());
    assertEquals(applied, store.local().applied());
  }

  @Test
  void aRenewalThatNoLeaderRecordsIsNotAcknowledged() {
    Sessions.Opened opened = get(sessions.open(5_000, "test"));
    heartbeats.partition(true);

    CompletableFuture<?> renewal = sessions.keepAlive(opened.id(), opened.secret());
    ExecutionException failure =
        assertThrows(ExecutionException.class, () -> renewal.get(30, TimeUnit.SECONDS));
    assertEquals(UnavailableException.class, failure.getCause().getClass());
    assertEquals(List.of(), heartbeats.renewed());
  }

  @Test
  void closeDeletesEphemeralNodes() {
    Sessions.Opened opened = get(sessions.open(5_000, "test"));
    Path path = Path.of("/mine");
    get(
        store.submit(
            new Command.Transact(
                List.of(),
                List.of(
                    new Change.Create(
                        path,
                        Bytes.EMPTY,
                        TreePMap.empty(),
                        new NodeLifetime.Ephemeral(opened.id()),
                        false)))));
    var closed = get(sessions.close(opened.id(), opened.secret()));

    assertEquals(store.local().revision(), closed.revision());
    assertNull(store.local().tree().find(path));
    assertEquals(
        ErrorCode.UNKNOWN_SESSION, errorCode(sessions.keepAlive(opened.id(), opened.secret())));
    assertEquals(
        ErrorCode.UNKNOWN_SESSION, errorCode(sessions.close(opened.id(), opened.secret())));
    assertTrue(heartbeats.renewed().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "00", "zz", "00000000000000000000000000000000", "é"})
  void rejectsWrongSecret(String secret) {
    Sessions.Opened opened = get(sessions.open(5_000, "test"));

    assertEquals(ErrorCode.INVALID_SECRET, errorCode(sessions.keepAlive(opened.id(), secret)));
    assertEquals(ErrorCode.INVALID_SECRET, errorCode(sessions.close(opened.id(), secret)));
    assertEquals(1, store.local().sessions().size());
    assertTrue(heartbeats.renewed().isEmpty());
  }

  @Test
  void emptySecretNeverMatches() {
    get(store.submit(new Command.OpenSession(7, 5_000, "secretless", Bytes.EMPTY)));
    assertEquals(ErrorCode.INVALID_SECRET, errorCode(sessions.keepAlive(7, "")));
  }

  @Test
  void rejectsTtlAndOwnerBeyondLimits() {
    assertEquals("session.ttl", exceededLimit(1_999, "test"));
    assertEquals("session.ttl", exceededLimit(86_400_001, "test"));
    assertEquals("session.owner", exceededLimit(5_000, "x".repeat(257)));
  }

  @Test
  void rejectsUnprintableOwner() {
    for (String owner : List.of("a\nb", "\ud800", "\udc00x", "x\u007f")) {
      MusterException rejected =
          assertThrows(MusterException.class, () -> sessions.open(5_000, owner));
      assertEquals(ErrorCode.INVALID_FIELD, rejected.code());
    }
    get(sessions.open(5_000, "\ud83d\ude00 ü"));
  }

  @Test
  void writesIdsInHexadecimal() {
    assertEquals("7fffffffffffffff", SessionId.format(Long.MAX_VALUE));
    assertEquals(OptionalLong.of(Long.MAX_VALUE), SessionId.parse("7fffffffffffffff"));
    assertEquals(OptionalLong.of(0x1f), SessionId.parse("1f"));
    for (String bad :
        List.of("", "0", "8000000000000000", "FF", "0x1f", "1f ", "-1", "11111111111111111", "١")) {
      assertEquals(OptionalLong.empty(), SessionId.parse(bad), bad);
    }
  }

  private String exceededLimit(long ttlMillis, String owner) {
    return assertThrows(LimitExceededException.class, () -> sessions.open(ttlMillis, owner))
        .limit();
  }

  private static <T> T get(CompletableFuture<T> future) {
    try {
      return future.get(30, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private static ErrorCode errorCode(CompletableFuture<?> future) {
    Throwable failure =
        assertThrows(ExecutionException.class, () -> future.get(30, TimeUnit.SECONDS)).getCause();
    return ((MusterException) failure).code();
  }
}
