package dev.muster.cluster;

import static dev.muster.cluster.Servers.HTTP;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Runs the same scripts against Muster and Consul, and compares every response. */
class KvDifferentialIT {
  private static final Set<String> IGNORED =
      Set.of("Index", "LastContact", "KnownLeader", "ConsistencyLevel", "LTime", "Node");

  @Test
  void keys() throws IOException {
    compare(
        """
        GET kv/d1/a
        GET kv/d1/?keys
        GET kv/
        PUT kv/d1/a one
        PUT kv/d1/a/b?flags=18446744073709551615 two
        PUT kv/d1/a-b
        PUT kv/d1/folder/
        PUT kv/d1/a;b+c%20d%25 three
        PUT kv/d1/x%2Fy é
        PUT kv/d1/~ tilde
        PUT kv/d1/broken.json [1,
        GET kv/d1?recurse
        GET kv/d1/a?recurse&raw
        GET kv/d1/a/?recurse&consistent
        GET kv/d1/a?raw&stale&dc=dc1
        GET kv/d1/folder/?raw
        GET kv/d1/folder
        GET kv/d1/?keys
        GET kv/d1/?keys&separator=/
        GET kv/d1/a?keys&separator=b
        GET kv/d1/a?stale&consistent
        GET kv/d1/a?index=x
        GET kv/d1/a?wait=x
        GET kv/d1/a?dc=other
        PUT kv/d1/a?cas=0 no
        PUT kv/d1/new?cas=1 no
        PUT kv/d1/new?cas=0 yes
        PUT kv/d1/new?cas=0&release=x no
        GET kv/d1/a
        PUT kv/d1/a one
        GET kv/d1/a?index=$INDEX&wait=10ms
        PUT kv/d1/a?cas=$INDEX changed
        PUT kv/d1/a?cas=$INDEX stale
        DELETE kv/d1/a?cas=$INDEX
        DELETE kv/d1/a?cas=0
        GET kv/d1/a
        DELETE kv/d1/a?cas=$INDEX
        DELETE kv/d1/a?cas=$INDEX
        DELETE kv/d1/absent
        DELETE kv/d1/a?recurse&cas=1
        DELETE kv/d1/a?recurse
        GET kv/d1?keys
        DELETE kv/d1/?recurse
        GET kv/d1?recurse
        """);
  }

  @Test
  void sessionsAndLocks() throws IOException {
    compare(
        """
        PUT session/create
        PUT session/create {'name':'b','TTL':'10m','LockDelay':0,'Behavior':'delete','Checks':[]}
        PUT session/create {'LockDelay':5,'Node':null,'Unknown':1}
        GET session/info/$ID0
        GET session/info/$ID1
        PUT session/renew/$ID2
        PUT kv/d2/a?acquire=$ID0&flags=7 held
        PUT kv/d2/a?acquire=$ID0 again
        PUT kv/d2/a?acquire=$ID1 no
        PUT kv/d2/a?release=$ID1 no
        PUT kv/d2/absent?release=$ID1 no
        GET kv/d2/a
        PUT kv/d2/a?release=$ID0 released
        GET kv/d2/a
        PUT kv/d2/a?acquire=$ID1 second
        PUT kv/d2/b?acquire=$ID0 first
        GET kv/d2/?recurse
        PUT session/destroy/$ID0
        PUT session/destroy/$ID1
        PUT session/destroy/$ID1
        GET kv/d2/?recurse
        PUT kv/d2/a?acquire=$ID2 immediate
        PUT kv/d2/b?acquire=$ID2 delayed
        PUT kv/d2/c?acquire=$ID0 ended
        PUT session/renew/$ID0
        GET session/info/$ID0
        GET session/node/unknown
        PUT session/destroy/$ID2
        DELETE kv/d2/?recurse
        """);
  }

  @Test
  void transactions() throws IOException {
    compare(
        """
        PUT session/create
        PUT txn []
        PUT txn [{'KV':{'Verb':'set','Key':'d3/a','Value':'YQ==','Flags':3}},\
          {'KV':{'Verb':'get','Key':'d3/a'}},{'KV':{'Verb':'cas','Key':'d3/b','Index':0}},\
          {'KV':{'Verb':'lock','Key':'d3/l','Session':'$ID0'}},{'KV':{'Verb':'get-tree','Key':'d3'}}]
        PUT txn [{'KV':{'Verb':'set','Key':'d3/c'}},{'KV':{'Verb':'get','Key':'d3/x'}},\
          {'KV':{'Verb':'cas','Key':'d3/a','Index':1}},{'KV':{'Verb':'check-not-exists','Key':'d3/c'}},\
          {'KV':{'Verb':'delete-cas','Key':'d3/a','Index':1}},{'KV':{'Verb':'check-index','Key':'d3/x'}},\
          {'KV':{'Verb':'unlock','Key':'d3/a','Session':'$ID0'}},\
          {'KV':{'Verb':'check-session','Key':'d3/a','Session':'$ID0'}}]
        GET kv/d3/a
        PUT txn [{'KV':{'Verb':'check-index','Key':'d3/a','Index':$INDEX}},\
          {'KV':{'Verb':'check-session','Key':'d3/l','Session':'$ID0'}},\
          {'KV':{'Verb':'check-not-exists','Key':'d3/c'}}]
        PUT txn [{'KV':{'Verb':'delete-cas','Key':'d3/a','Index':$INDEX}},\
          {'KV':{'Verb':'unlock','Key':'d3/l','Session':'$ID0'}},{'KV':{'Verb':'delete','Key':'d3/b'}}]
        GET kv/d3?recurse
        PUT txn [{'KV':{'Verb':'set','Key':'d3/t'}},{'KV':{'Verb':'delete-tree','Key':'d3/'}},\
          {'KV':{'Verb':'get-tree','Key':'d3/'}}]
        PUT session/destroy/$ID0
        """);
  }

  @Test
  void events() throws IOException {
    compare(
        """
        GET event/list?name=d4
        PUT event/fire/d4 payload
        GET event/list?name=d4&index=$INDEX
        PUT event/fire/d4?node=unknown
        PUT event/fire/d4?service=unknown&tag=a
        PUT event/fire/d4
        GET event/list?name=d4&index=$INDEX
        PUT event/fire/
        """);
  }

  private static void compare(String script) throws IOException {
    Run consul = new Run(Servers.consul());
    Run muster = new Run(Servers.muster());
    for (String line : script.lines().toList()) {
      assertEquals(consul.send(line), muster.send(line), line);
    }
  }

  /**
   * Runs a script against one server. In each request, $INDEX stands for the index of the latest
   * read, and $ID0 for the first generated id.
   */
  private static final class Run {
    private final URI server;
    private final List<String> ids = new ArrayList<>();
    private final List<Long> indexes = new ArrayList<>();
    private String index = "";

    Run(URI server) {
      this.server = server;
    }

    List<Object> send(String line) throws IOException {
      String request = line.replace('\'', '"').replace("$INDEX", index);
      for (int i = 0; i < ids.size(); i++) {
        request = request.replace("$ID" + i, ids.get(i));
      }
      String[] parts = request.split(" ", 3);
      var response =
          HTTP.send(server, parts[0], "/v1/" + parts[1], parts.length > 2 ? parts[2] : "");
      if (parts[0].equals("GET")) {
        if (response.status() != 200 && response.status() != 404) {
          return List.of(response.status());
        }
        index = response.headers().firstValue("X-Consul-Index").orElseThrow();
      }
      boolean json = response.headers().firstValue("Content-Type").orElse("").contains("json");
      return response.status() == 400
          ? List.of(400)
          : List.of(
              response.status(), json ? normalize(response.json()) : anonymize(response.text()));
    }

    /** Numbers ids and indexes by first appearance, which preserves whether two are equal. */
    private Object normalize(JsonNode json) {
      if (json.isArray()) {
        return json.valueStream().map(this::normalize).toList();
      }
      if (!json.isObject()) {
        return anonymize(json.toString());
      }
      Map<String, Object> fields = new TreeMap<>();
      json.forEachEntry((name, value) ->
          fields.put(
              name,
              switch (name) {
                case "ID" -> position(ids, value.asText());
                case "CreateIndex", "ModifyIndex" -> position(indexes, value.asLong());
                default -> normalize(value);
              }));
      fields.keySet().removeAll(IGNORED);
      return fields;
    }

    private String anonymize(String text) {
      String result = text;
      for (int i = 0; i < ids.size(); i++) {
        result = result.replace(ids.get(i), "$ID" + i);
      }
      return result;
    }

    private static <T> int position(List<T> seen, T value) {
      if (!seen.contains(value)) {
        seen.add(value);
      }
      return seen.indexOf(value);
    }
  }
}
