package dev.muster.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.Steps;
import dev.muster.store.replicated.Turns;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SsoSessionsTest {
  private final LocalStore store = new LocalStore();
  private final SsoSessions sessions = new SsoSessions(new Steps(store, new Turns()));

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
            .limit(AccessLimits.SIGN_INS_OF_USER_MAX)
            .toList();
    put(secrets.get(0), "refreshed");
    assertEquals("first", SsoSessions.find(store.local(), secrets.get(1)));

    put(sessions.newSecret("jane"), "one more");
    assertEquals("refreshed", SsoSessions.find(store.local(), secrets.get(0)));
    assertNull(SsoSessions.find(store.local(), secrets.get(1)));
    assertEquals("first", SsoSessions.find(store.local(), secrets.get(2)));
    assertEquals("other", SsoSessions.find(store.local(), other));
  }
}
