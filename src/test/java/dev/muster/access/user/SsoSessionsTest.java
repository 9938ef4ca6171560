package dev.muster.access.user;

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

class SsoSessionsTest {
  private final LocalStore store = new LocalStore();
  private final SsoSessions sessions =
      new SsoSessions(new OptimisticWriter(store, new WriteQueues()));

  @AfterEach
  void close() {
    store.close();
  }

  private String put(String secret, String content) {
    sessions.put(secret, content, Duration.ofHours(1)).join();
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
    assertEquals("first", SsoSessions.content(store.local(), secrets.get(1)));

    put(sessions.newSecret("jane"), "one more");
    assertEquals("refreshed", SsoSessions.content(store.local(), secrets.get(0)));
    assertNull(SsoSessions.content(store.local(), secrets.get(1)));
    assertEquals("first", SsoSessions.content(store.local(), secrets.get(2)));
    assertEquals("other", SsoSessions.content(store.local(), other));
  }
}
