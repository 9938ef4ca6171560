package dev.muster.service.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.access.AccessLimits;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteQueues;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SsoSessionServiceTest {
  private final LocalStore store = new LocalStore();
  private final SsoSessionService sessions =
      new SsoSessionService(new OptimisticWriter(store, new WriteQueues()), null);

  @AfterEach
  void close() {
    store.close();
  }

  private String put(String secret, String content) {
    sessions.put(secret, content, Duration.ofHours(1)).await().indefinitely();
    return secret;
  }

  @Test
  void evictsOnlyTheUsersLeastRecentlyRefreshedSession() {
    String other = put(sessions.newSecret("joe"), "other");
    List<String> secrets =
        Stream.generate(() -> put(sessions.newSecret("jane"), "first"))
            .limit(AccessLimits.SESSIONS_PER_USER_MAX)
            .toList();
    put(secrets.get(0), "refreshed");
    assertEquals("first", SsoSessionService.content(store.local(), secrets.get(1)));

    put(sessions.newSecret("jane"), "one more");
    assertEquals("refreshed", SsoSessionService.content(store.local(), secrets.get(0)));
    assertNull(SsoSessionService.content(store.local(), secrets.get(1)));
    assertEquals("first", SsoSessionService.content(store.local(), secrets.get(2)));
    assertEquals("other", SsoSessionService.content(store.local(), other));
  }
}
