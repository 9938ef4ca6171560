package dev.muster.service.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.service.Permission;
import dev.muster.store.core.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TreeAccessTest {
  @ParameterizedTest
  @CsvSource({
    "/app/x,                            READ,  /tree/app/x",
    "/config/x/a/b,                     READ,  /namespaces/x/configs/a/b",
    "/history/x/a%2Fb/r,                READ,  /namespaces/x/configs/a/b/r",
    "/muster/schemas/x/a%2Fb,           READ,  /namespaces/x/configs/a/b",
    "/muster/coordination/x/locks/a/q,  READ,  /namespaces/x/locks/a/q",
    "/muster/coordination,              READ,  /namespaces",
    "/muster/namespaces/x,              ,      /namespaces/x",
    "/muster/access/tokens/ci,          ADMIN, /access",
    "/muster/audit/records/r,           ADMIN, /audit",
    "/muster/sources/x/status,          READ,  /namespaces/x/configs",
    "/muster/webhooks/x/chat,           ADMIN, /namespaces/x",
    "/muster/service-status/x/web,      READ,  /namespaces/x/services/web",
    "/muster/service-status,            READ,  /namespaces",
    "/muster/outboxes/7/pending/d,      ADMIN, /",
    "/muster/leader,                    READ,  /cluster",
  })
  void eventsNeedPermissionOnWhatChanged(String path, Verb verb, String resource) {
    assertEquals(
        new Permission(verb, Address.parse(resource)),
        TreeAccess.permissionForEvent(Path.of(path)));
  }

  @ParameterizedTest
  @CsvSource({
    "/, READ, /",
    "/config, READ, /namespaces",
    "/history, READ, /namespaces",
    "/services/x/y/i, READ, /namespaces/x/services/y/i",
    "/muster, ADMIN, /",
    "/muster/access/tokens, ADMIN, /"
  })
  void readsNeedPermissionOnWhatTheNodeStores(String path, Verb verb, String resource) {
    assertEquals(
        new Permission(verb, Address.parse(resource)),
        TreeAccess.permissionFor(Verb.READ, Path.of(path)));
  }
}
