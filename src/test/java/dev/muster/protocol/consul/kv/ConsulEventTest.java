package dev.muster.protocol.consul.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
class ConsulEventTest {
  private ConsulApi api;

  @BeforeEach
  void createNamespace() {
    api = ConsulApi.inNewNamespace();
  }

  @Test
  void theIndexIsDerivedFromTheLatestMatchingId() {
    var next = api.startBlockingQuery("event/list?name=deploy");
    api.put("event/fire/other", "");
    UUID id = UUID.fromString(JsonPath.from(api.put("event/fire/deploy", "v2")).getString("ID"));
    assertEquals(List.of("djI="), JsonPath.from(next.join().body()).getList("Payload"));
    assertEquals(
        id.getMostSignificantBits() ^ id.getLeastSignificantBits(), ConsulApi.index(next.join()));
  }

  @Test
  void filtersMatchTheCallersNodeAndServices() {
    api.put("agent/service/register", "{'Name':'web','Tags':['blue']}");
    for (String event :
        List.of(
            "a?node=127",
            "b?node=10",
            "c?service=we",
            "d?service=db",
            "e?service=web&tag=bl",
            "f?service=web&tag=red")) {
      api.put("event/fire/" + event, "");
    }
    assertEquals(List.of("a", "c", "e"), api.json("event/list").getList("Name"));
    api.put("agent/service/deregister/web", "");
  }

  @Test
  void evictsOldEventsWithoutLoweringTheIndex() {
    api.put("event/fire/first", "");
    long index = api.index("event/list?name=first");
    for (int i = 0; i < 256; i++) {
      api.put("event/fire/later", "");
    }
    assertEquals(Collections.nCopies(256, "later"), api.json("event/list").getList("Name"));
    assertTrue(api.index("event/list?name=first") > index);
    api.rest("DELETE", "", "");
  }
}
