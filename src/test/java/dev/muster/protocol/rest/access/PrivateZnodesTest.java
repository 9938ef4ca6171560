package dev.muster.protocol.rest.access;

import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.not;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.protocol.rest.TokensOnly;
import dev.muster.store.core.Acl;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.Response;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests what other protocols show of a znode that its ACL hides from {@code world}. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class PrivateZnodesTest extends AccessFixture {
  private static final String TREE = "/api/v1/tree";
  private static final String DATA = "password: znode-hunter2";
  private static final String HASH = "c2VjcmV0LWhhc2g";
  private static final String OWNER = Acl.ALL + " digest:kafka:" + HASH;

  @Inject ReplicatedStore store;

  @Test
  void onlyRevealReadsTheData() {
    String path = "/" + uniqueName("kafka");
    create(path, OWNER + "\n" + Acl.WRITE + " world:anyone");
    String reader = tokenWithRole("reader");

    as(reader).get(TREE + path).then().statusCode(403).body("detail", containsString("reveal"));
    String etag =
        as(tokenWithGrant("read,reveal", "/tree" + path))
            .get(TREE + path)
            .then()
            .header("Cache-Control", containsString("no-store"))
            .body(equalTo(DATA))
            .extract()
            .header("ETag");
    as(reader).header("If-None-Match", etag).get(TREE + path).then().statusCode(403);
    for (String view : List.of(path + "?stat=true", "?children=true")) {
      as(admin).get(TREE + view).then().statusCode(200).body(not(containsString(HASH)));
      as(reader).get(TREE + view).then().statusCode(200).body(not(containsString(DATA)));
    }
  }

  @Test
  void aZnodeThatWorldCanReadNeedsNoReveal() {
    String path = "/" + uniqueName("kafka");
    create(path, OWNER + "\n" + Acl.READ + " world:anyone");
    String writer = tokenWithGrant("read,write", "/tree");

    as(writer).get(TREE + path).then().body(equalTo(DATA));
    as(writer).body("child").put(TREE + path + "/a").then().statusCode(201);
    as(writer).delete(TREE + path + "?recursive=true").then().statusCode(200);
  }

  @Test
  void onlyRevealChangesOrReplacesIt() {
    String parent = "/" + uniqueName("kafka");
    String path = parent + "/users/alice";
    create(path, OWNER);
    String writer = tokenWithGrant("read,write", "/tree");

    for (String target : List.of("", "/a", "/a/b?parents=true", "/a?sequential=true")) {
      as(writer).body(DATA).put(TREE + path + target).then().statusCode(403);
    }
    as(writer).delete(TREE + path).then().statusCode(403);
    as(writer).delete(TREE + parent + "?recursive=true").then().statusCode(403);
    as(writer).body("open").put(TREE + parent + "/users/bob").then().statusCode(201);

    String owner = tokenWithGrant("write,reveal", "/tree" + parent);
    as(owner).body("changed").put(TREE + path).then().statusCode(200);
    as(writer).get(TREE + path).then().statusCode(403);
    as(owner).delete(TREE + parent + "?recursive=true").then().statusCode(200);
  }

  /** Kafka keeps credentials in {@code /config/users}, where a namespace would have its items. */
  @Test
  void aZnodeUnderConfigIsNoItem() {
    String name = uniqueName("users");
    create("/config/" + name + "/application.yml", OWNER);
    String reader = tokenWithRole("reader");
    String namespace = "/api/v1/namespaces/" + name;
    as(admin).put(namespace).then().statusCode(409);

    List<Response> responses = new ArrayList<>();
    for (String path :
        List.of(
            TREE + "/config/" + name + "/application.yml",
            namespace + "/configs/application.yml",
            namespace + "/configs",
            namespace + "/effective/web",
            namespace + "/export",
            "/api/v1/search?q=password",
            "/v1/kv/application.yml?ns=" + name,
            "/v1/kv/?recurse&ns=" + name,
            "/ns/" + name + "/spring/web/default",
            "/ns/" + name + "/apollo/configs/web/default/application.yml",
            "/nacos/v1/cs/configs?dataId=application.yml&group=DEFAULT_GROUP&tenant=" + name)) {
      responses.add(as(reader).get(path));
    }
    responses.add(
        as(reader)
            .contentType(ContentType.JSON)
            .body("[{\"KV\": {\"Verb\": \"get\", \"Key\": \"application.yml\"}}]")
            .put("/v1/txn?ns=" + name));
    String encoded = Base64.getEncoder().encodeToString(Bytes.utf8(DATA).array());
    assertEquals(
        List.of(),
        responses.stream()
            .map(Response::asString)
            .filter(body -> body.contains("znode-hunter2") || body.contains(encoded))
            .toList());
    submit(new Change.DeleteSubtree(Path.of("/config/" + name)));
  }

  private void create(String text, String acl) {
    Path path = Path.of(text);
    if (path.depth() > 1) {
      submit(new Change.Ensure(path.parent(), NodeLifetime.persistent()));
    }
    submit(new Change.Put(path, Bytes.utf8(DATA), Change.attributes(Map.of(Acl.ATTRIBUTE, acl))));
  }

  private void submit(Change change) {
    assertInstanceOf(
        Reply.Done.class, store.submit(new Command.Transact(List.of(), List.of(change))).join());
  }
}
