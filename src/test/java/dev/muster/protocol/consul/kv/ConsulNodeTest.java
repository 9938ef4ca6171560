package dev.muster.protocol.consul.kv;

import static dev.muster.protocol.consul.kv.ConsulApi.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Verb;
import dev.muster.cluster.Await;
import dev.muster.compat.consul.agent.NodeCheckPropagation;
import dev.muster.compat.consul.agent.NodeView;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Policy;
import dev.muster.service.discovery.NamespaceView;
import dev.muster.service.discovery.ServiceView;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.core.Tree;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import io.restassured.path.json.JsonPath;
import jakarta.inject.Inject;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.PSortedMap;

/** Tests nodes, their checks, and the sessions that depend on them. */
@QuarkusTest
class ConsulNodeTest {
  private static final String REGISTER = "agent/service/register";
  private static final String PASSING = "health/service/web?passing";
  private static final String TWO_TTLS =
      "{'Name':'web','Checks':[{'CheckID':'a','TTL':'5m','Status':'passing'},{'CheckID':'b','TTL':'6m','Status':'passing'}]}";
  private static final String EXTERNAL = "{'Node':'db','Address':'127.0.0.9',";

  @Inject ReplicatedStore store;
  @Inject Policy policy;
  private ConsulApi api;

  @BeforeEach
  void createNamespace() {
    api = ConsulApi.inNewNamespace();
  }

  @AfterEach
  void deleteNamespace() {
    api.put("catalog/deregister", "{'Node':'127.0.0.1'}");
    api.rest("DELETE", "?force=true", "");
  }

  @Test
  void sessionDependsOnlyOnItsListedChecks() {
    String check = "'Check':{'CheckID':'%s','ServiceID':'web','Status':'%s'}}";
    api.put(
        "catalog/register",
        EXTERNAL + "'Service':{'Service':'web'}," + check.formatted("a", "passing"));
    api.put("catalog/register", EXTERNAL + check.formatted("b", "passing"));
    String session = lock("{'Node':'db','Checks':['a']}");

    api.put("catalog/register", EXTERNAL + check.formatted("b", "critical"));
    api.put("session/renew/" + session, "");
    assertEquals(session, lockHolder());

    api.put("catalog/deregister", "{'Node':'db','CheckID':'a'}");
    assertNull(lockHolder());
  }

  @Test
  void aBriefFailureEndsASession() {
    api.put(REGISTER, "{'Name':'web','Check':{'TTL':'5m','Status':'passing'}}");
    lock("{'Checks':['service:web']}");
    api.put("agent/check/fail/service:web", "");
    api.put("agent/check/pass/service:web", "");
    assertNull(lockHolder());
  }

  @Test
  void aSessionEndsWithItsNode() {
    api.put("catalog/register", EXTERNAL + "'Service':{'Service':'web'}}");
    lock("{'Node':'db','Checks':[]}");
    api.put("catalog/deregister", "{'Node':'db','ServiceID':'web'}");
    assertNotNull(lockHolder());

    api.put("catalog/deregister", "{'Node':'db'}");
    assertNull(lockHolder());
  }

  @Test
  void aNodeCheckAppliesToEveryServiceOfTheNode() {
    api.put(REGISTER, "{'Name':'web'}");
    api.put("agent/check/register", "{'Name':'disk','TTL':'5m','Status':'passing'}");
    lock("{'NodeChecks':['disk']}");
    var blocked = api.startBlockingQuery(PASSING);

    api.put("agent/check/fail/disk?note=full", "");
    assertEquals("[]", blocked.join().body().strip());
    assertEquals("full", api.json("agent/checks").getString("disk.Output"));
    assertEquals("critical", healthInRestApi());
    assertNull(lockHolder());

    api.put("agent/check/deregister/disk", "");
    assertEquals(List.of("web"), api.json(PASSING).getList("Service.ID"));
    assertEquals("passing", healthInRestApi());
  }

  @Test
  void leaderPropagatesFailedNodeProbe() {
    api.put(REGISTER, "{'Name':'web'}");
    api.put(
        "agent/check/register",
        "{'Name':'up','HTTP':'http://localhost:%d/missing','Interval':'1s','Status':'passing'}"
            .formatted(RestAssured.port));
    Await.until("the probe fails", () -> api.get(PASSING).strip().equals("[]"));
    runLeaderTaskUntil(
        "other protocols see the failure", () -> healthInRestApi().equals("critical"));
  }

  @Test
  void theChecksOfARemovedInstanceDisappear() {
    api.put(REGISTER, TWO_TTLS);
    api.rest("DELETE", "/services/web/instances/127.0.0.1:web", "");

    expect(404, api.send("PUT", "agent/check/pass/b", ""));
    runLeaderTaskUntil(
        "the record is removed",
        () ->
            ServiceView.at(store.local(), api.namespace(), AgentOptions.NODES_SERVICE).size() == 0);
  }

  @Test
  void aNewInstanceDoesNotInheritTheChecksOfARemovedOne() {
    api.put(REGISTER, TWO_TTLS);
    api.rest("DELETE", "/services/web/instances/127.0.0.1:web", "");

    api.put(REGISTER, "{'Name':'web'}");
    assertEquals("{}", api.get("agent/checks").strip());
  }

  @Test
  void leaderCompletesAnUpdateThatARequestLeftUndone() {
    api.put("catalog/register", EXTERNAL + "'Service':{'Service':'web'}}");
    Path path = new InstanceKey(api.namespace(), "web", "db:web").path();
    var stamped = store.local().tree().find(path).attributes();
    var unstamp = new Change.SetAttributes(path, stamped.minus(AgentOptions.NODE_STAMP));
    assertNotEquals(stamped, unstamp.attributes());

    var isFirstTick = new AtomicBoolean(true);
    runLeaderTaskUntil(
        "the stamp is back",
        () -> {
          if (isFirstTick.getAndSet(false)) {
            store.submit(new Command.Transact(List.of(), List.of(unstamp))).join();
          }
          return store.local().tree().find(path).attributes().equals(stamped);
        });
  }

  private void runLeaderTaskUntil(String description, BooleanSupplier condition) {
    var leader = new JobRunner(store, Runnable::run, NodeCheckPropagation::new);
    var termMillis = new AtomicLong(Duration.ofMinutes(1).toMillis());
    var elected =
        (Reply.Done)
            store
                .submit(
                    new Command.Transact(
                        List.of(), List.of(Change.Create.persistent(LeaderTerm.PATH, Bytes.EMPTY))))
                .join();
    try {
      leader.begin(new LeaderTerm(elected.revision()));
      Await.until(
          description,
          () -> {
            leader.tick(termMillis.getAndAdd(250));
            return condition.getAsBoolean();
          });
    } finally {
      store
          .submit(new Command.Transact(List.of(), List.of(new Change.Delete(LeaderTerm.PATH))))
          .join();
    }
  }

  @Test
  void aServiceOfAKnownNodeIsWrittenOnceAndStillFollowsTheNode() {
    api.put("catalog/register", EXTERNAL + "'Service':{'Service':'other'}}");
    api.put("catalog/register", EXTERNAL + "'Service':{'Service':'web'}}");
    runLeaderTaskUntil("the leader has looked for updates", () -> true);
    Stat stat =
        ServiceView.at(store.local(), api.namespace(), "web")
            .instance("db:web")
            .orElseThrow()
            .stat();
    assertEquals(stat.createdRevision(), stat.modifiedRevision());

    var blocked = api.startBlockingQuery("catalog/service/web?stale");
    api.put(
        "catalog/register", EXTERNAL + "'NodeMeta':{'rack':'r1'},'Service':{'Service':'other'}}");
    assertEquals("r1", JsonPath.from(blocked.join().body()).getString("[0].NodeMeta.rack"));
  }

  @Test
  void aNewServiceInheritsAFailingNodeCheck() {
    api.put("catalog/register", EXTERNAL + "'Check':{'Name':'ping'}}");
    api.put("catalog/register", EXTERNAL + "'Service':{'Service':'web'}}");
    assertEquals(
        "critical",
        JsonPath.from(api.rest("GET", "/services/web/instances/db:web", "")).getString("health"));
  }

  @Test
  void aServiceLearnsThatNoNodeCanRunItsFailingNodeCheck() {
    String check = EXTERNAL + "'Check':{'Name':'ping','Output':'%s'}}";
    api.put("catalog/register", EXTERNAL + "'Service':{'Service':'web'}}");
    for (String output : List.of("refused", InstanceStatus.CANNOT_CHECK + "off", "timed out")) {
      api.put("catalog/register", check.formatted(output));
      String instance = api.rest("GET", "/services/web/instances/db:web", "");
      assertEquals(output, JsonPath.from(instance).getString("reason"));
    }
  }

  @Test
  void findsTheServicesOfANodeWithoutScanningTheCatalog() {
    api.put("catalog/register", EXTERNAL + "'Service':{'Service':'web'}}");
    State state = withUnlistableServices(store.local(), api.namespace());
    var catalog =
        new NamespaceView(
            state,
            api.namespace(),
            new Call(policy, Caller.unauthenticated("", "")).authenticate(() -> Identity.ANYONE),
            Set.of(Verb.READ));

    assertThrows(UnsupportedOperationException.class, () -> catalog.services().count());
    assertEquals(1, NodeView.of(catalog, "db", "web").services().size());
    assertEquals(1, NodeView.of(catalog, "db").services().size());
    ReplicatedStore frozen =
        new ForwardingStore(store) {
          @Override
          public State local() {
            return state;
          }
        };
    NodeCheckPropagation.update(frozen, api.namespace(), "db").join();
  }

  /** Returns a state whose services can only be looked up by name. */
  @SuppressWarnings("unchecked")
  private static State withUnlistableServices(State state, String namespace) {
    Node root = state.tree().root();
    Node all = root.child("services");
    Node services = all.child(namespace);
    InvocationHandler lookupsOnly =
        (proxy, method, arguments) -> {
          if (!method.getName().equals("get")) {
            throw new UnsupportedOperationException(method.getName());
          }
          return services.child((String) arguments[0]);
        };
    var unlistable =
        (PSortedMap<String, Node>)
            Proxy.newProxyInstance(
                PSortedMap.class.getClassLoader(), new Class<?>[] {PSortedMap.class}, lookupsOnly);
    all = withChildren(all, all.children().plus(namespace, withChildren(services, unlistable)));
    root = withChildren(root, root.children().plus("services", all));
    return new State(
        state.applied(),
        state.revision(),
        state.timeMillis(),
        new Tree(root, state.tree().expirable(), state.tree().instances()),
        state.sessions(),
        state.proposers(),
        state.settings(),
        state.chain());
  }

  private static Node withChildren(Node node, PSortedMap<String, Node> children) {
    return new Node(node.data(), node.attributes(), node.stat(), children, 0, 0, 0);
  }

  @Test
  void aNodeNeedsNoServices() {
    api.put("catalog/register", EXTERNAL + "'NodeMeta':{'rack':'r1'},'Check':{'Name':'ping'}}");
    assertEquals(List.of("db"), api.json("catalog/nodes?node-meta=rack:r1").getList("Node"));
    assertEquals(List.of("critical"), api.json("health/node/db").getList("Status"));
    assertEquals("{}", api.get("catalog/services").strip());

    api.put("catalog/register", EXTERNAL + "'Service':{'Service':'web'}}");
    api.put("catalog/register", "{'Node':'db','Address':'127.0.0.8'}");
    assertEquals(List.of("127.0.0.8"), api.json("catalog/service/web").getList("Address"));
    assertEquals(
        "127.0.0.8",
        JsonPath.from(api.rest("GET", "/services/web/instances/db:web", "")).getString("address"));
  }

  @Test
  void aServiceHasSeveralTtlChecks() {
    api.put(REGISTER, TWO_TTLS);
    api.put("agent/check/fail/b", "");
    api.put("agent/check/pass/a", "");
    api.put(REGISTER, TWO_TTLS);
    assertEquals(List.of("passing", "critical"), api.json("health/checks/web").getList("Status"));
    assertEquals("critical", healthInRestApi());

    api.put("agent/service/deregister/web", "");
    api.put(REGISTER, "{'Name':'web'}");
    assertEquals("{}", api.get("agent/checks"));
  }

  @Test
  void registeringAgainKeepsASeparateTtlCheck() {
    api.put(REGISTER, "{'Name':'web'}");
    api.put("agent/check/register", "{'Name':'own','ServiceID':'web','TTL':'5m'}");
    api.put(REGISTER, "{'Name':'web','Check':{'TTL':'5m'}}");
    assertEquals(List.of("own", "service:web"), api.json("health/checks/web").getList("CheckID"));
  }

  @Test
  void aCheckPassesAfterQuickFailures() {
    api.put(REGISTER, "{'Name':'web','Check':{'TTL':'5m'}}");
    for (int i = 0; i < 5; i++) {
      api.put("agent/check/fail/service:web", "");
      api.put("agent/check/pass/service:web", "");
    }
    assertEquals(List.of("web"), api.json(PASSING).getList("Service.ID"));
  }

  @Test
  void anHttpCheckSendsItsMethodAndBodyAndKeepsItsTimeout() throws IOException {
    var received = new CompletableFuture<String>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        request -> {
          received.complete(
              request.getRequestMethod()
                  + " "
                  + new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
          request.sendResponseHeaders(204, -1);
        });
    server.start();
    try {
      api.put(
          REGISTER,
          "{'Name':'web','Port':%d,'Check':{'HTTP':'/','Method':'PUT','Body':'ping','Interval':'1s','Timeout':'30s'}}"
              .formatted(server.getAddress().getPort()));
      Await.until("the check passes", () -> !api.json(PASSING).getList("").isEmpty());
      assertEquals("PUT ping", received.join());
      assertEquals(
          30_000,
          JsonPath.from(api.rest("GET", "/services/web/instances/127.0.0.1:web", ""))
              .getInt("checks[0].timeoutMillis"));
    } finally {
      server.stop(0);
    }
  }

  @Test
  void serviceNamesIgnoreCase() {
    var blocked = api.startBlockingQuery("health/service/Redis");
    api.put(REGISTER, "{'Name':'redis'}");
    assertEquals(List.of("redis"), JsonPath.from(blocked.join().body()).getList("Service.ID"));
    assertEquals(List.of("redis"), api.json("catalog/service/Redis").getList("ServiceID"));

    api.put(REGISTER, "{'ID':'second','Name':'REDIS'}");
    assertEquals(
        List.of("redis", "second"), api.json("health/service/redis").getList("Service.ID"));
  }

  @Test
  void aServiceMayHaveAnyNameAndNoPort() {
    api.put(REGISTER, "{'ID':'w','Name':'my app','Check':{'TTL':'5m'}}");
    api.put("agent/check/pass/service:w", "");
    assertEquals(Set.of("my app"), api.json("catalog/services").getMap("").keySet());
    assertEquals(
        List.of("my app"), api.json("health/service/My%20App?passing").getList("Service.Service"));
    assertEquals(
        0,
        JsonPath.from(api.rest("GET", "/services/my$20app/instances/127.0.0.1:w", ""))
            .getInt("port"));
  }

  @Test
  void describesTheAgentAndItsPeers() {
    api.put(REGISTER, "{'Name':'web'}");
    assertEquals(2, api.json("agent/self").getInt("Member.ProtocolCur"));
    assertEquals(List.of("127.0.0.1"), api.json("agent/members").getList("Name"));
  }

  @Test
  void rejectsPeersAndPartitions() {
    assertEquals(400, api.status("health/service/web?peer=east"));
    assertEquals(400, api.status("kv/a?partition=team"));
    assertEquals(200, api.status("health/service/web?peer=&partition=default"));
  }

  private String healthInRestApi() {
    return JsonPath.from(api.rest("GET", "/services/web/instances/127.0.0.1:web", ""))
        .getString("health");
  }

  private String lock(String request) {
    String session = api.createSession(request);
    assertEquals("true", api.put("kv/lock?acquire=" + session, ""));
    return session;
  }

  private String lockHolder() {
    return api.json("kv/lock").getString("[0].Session");
  }
}
