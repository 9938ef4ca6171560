package dev.muster.quarkus.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.Await;
import dev.muster.client.CountedSources;
import dev.muster.client.CountingContract;
import dev.muster.client.DyingProvider;
import dev.muster.client.FakeProvider;
import dev.muster.client.FakeProvider.Behavior;
import dev.muster.client.Instance;
import dev.muster.client.Muster;
import dev.muster.client.Port;
import dev.muster.client.SourceCounter;
import dev.muster.quarkus.Connection;
import grpc.health.v1.HealthGrpc;
import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import io.grpc.Channel;
import io.quarkus.grpc.GrpcClient;
import io.quarkus.rest.client.reactive.QuarkusRestClientBuilder;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.smallrye.stork.Stork;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import io.vertx.ext.web.Router;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.ProcessingException;
import jakarta.ws.rs.client.ClientBuilder;
import jakarta.ws.rs.client.Entity;
import java.net.ConnectException;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls services by name with Quarkus's REST and gRPC clients. */
@QuarkusTest
@QuarkusTestResource(NodeAndCertificates.class)
class CallsIT {
  @Path("/echo")
  public interface Echo {
    @POST
    String echo(String text);

    @POST
    String post();
  }

  @Path("/")
  @RegisterRestClient(configKey = "stock")
  public interface Stock {
    @POST
    String echo(String text);
  }

  @Inject Vertx vertx;
  @Inject Router router;
  @Inject TlsConfigurationRegistry tls;

  @GrpcClient("self")
  Channel channel;

  private static Muster muster() {
    return Connection.from(ConfigProvider.getConfig()).orElseThrow().client();
  }

  private Echo client(String service, int timeoutSeconds) {
    return QuarkusRestClientBuilder.newBuilder()
        .baseUri(URI.create("stork://" + service))
        .tlsConfiguration(tls.getDefault().orElseThrow())
        .followRedirects(true)
        .readTimeout(timeoutSeconds, TimeUnit.SECONDS)
        .build(Echo.class);
  }

  private static void awaitListed(String service, int count) throws InterruptedException {
    Await.until(
        "Stork lists " + service,
        () ->
            Stork.getInstance()
                .getServiceOptional(service)
                .map(known -> known.getInstances().await().indefinitely().size() == count)
                .orElse(true));
  }

  @ParameterizedTest
  @ValueSource(strings = {"unconfigured", "round-robin"})
  void movesACallPastDeadInstances(String service) throws Exception {
    try (FakeProvider live = new FakeProvider(Behavior.ECHO)) {
      FakeProvider.DEAD.forEach(dead -> muster().register(service, dead));
      muster().register(service, live.instance("live"));
      awaitListed(service, 3);
      Echo client = client(service, 30);
      for (int i = 0; i < 10; i++) {
        assertEquals("tea", client.echo("tea"));
      }
      assertEquals(10, live.requests());
    }
  }

  @Test
  void movesACallPastAnInstanceThatDiesInTheTlsHandshake() throws Exception {
    NetServer dying =
        vertx
            .createNetServer()
            .connectHandler(NetSocket::close)
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .get();
    try (FakeProvider live = new FakeProvider(Behavior.ECHO)) {
      muster()
          .register(
              "dying",
              Instance.of("dying", "127.0.0.1", dying.actualPort()).withMetadata("secure", "true"));
      muster().register("dying", live.instance("live"));
      Echo client = client("dying", 30);
      assertEquals(0, FakeProvider.failuresOfTen(() -> client.echo("tea")));
    } finally {
      dying.close();
    }
  }

  @Test
  void reportsTheFailedConnectionIfAllInstancesAreDead() {
    FakeProvider.DEAD.forEach(dead -> muster().register("dead", dead));
    Echo client = client("dead", 30);
    for (int i = 0; i < 2; i++) {
      assertTrue(
          assertThrows(ProcessingException.class, () -> client.echo("tea")).getCause()
              instanceof ConnectException);
    }
  }

  @ParameterizedTest
  @CsvSource({"DISCONNECT, 1", "ERROR, 5", "REDIRECT_TO_DEAD, 5", "HANG, 3"})
  void repeatsNoSentRequestAndAvoidsOnlyInstancesThatDoNotRespond(Behavior behavior, int failures)
      throws Exception {
    String service = behavior.name().replace('_', '-');
    try (FakeProvider bad = new FakeProvider(behavior);
        FakeProvider good = new FakeProvider(Behavior.ECHO)) {
      muster().register(service, bad.instance("bad"));
      muster().register(service, good.instance("good"));
      // The timeout also applies to the good provider, so it must outlast a pause of the machine.
      Echo client = client(service, behavior == Behavior.HANG ? 5 : 30);
      assertEquals(failures, FakeProvider.failuresOfTen(() -> client.echo("tea")));
      assertEquals(failures, bad.requests());
      assertEquals(10 - failures, good.requests());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noPostRunsTwiceWhereverItsProviderDies(boolean hasBody) throws Exception {
    String service = "body-" + hasBody;
    DyingProvider.assertNoCallRunsTwice(
        service,
        instances -> {
          Stream.of(instances).forEach(instance -> muster().register(service, instance));
          Echo client = client(service, 30);
          return hasBody ? () -> client.echo("tea") : client::post;
        });
  }

  @Test
  void countsEachCallOnceHoweverOftenItMoves() throws Exception {
    SourceCounter counter = muster().requestCounter().sources();
    CountedSources.await(counter, "log:*=0");
    Function<URI, String> call =
        uri -> QuarkusRestClientBuilder.newBuilder().baseUri(uri).build(Stock.class).echo("tea");
    CountedSources.assertCallsCounted(counter, "stock", RuntimeException.class, call);
    try (FakeProvider live = new FakeProvider(Behavior.ECHO)) {
      FakeProvider.DEAD.forEach(dead -> muster().register("stock", dead));
      muster().register("stock", live.instance("live"));
      assertEquals(
          0,
          FakeProvider.failuresOfTen(() -> {
            var unused = call.apply(URI.create("stork://stock"));
          }));
    }
    assertThrows(RuntimeException.class, () -> call.apply(URI.create("stork://misspelt")));
    CountedSources.await(counter, "call:stock=3/14");
  }

  @Test
  void aJakartaClientFindsServicesAndCountsUnderItsOwner() throws Exception {
    SourceCounter counter = muster().requestCounter().sources();
    CountedSources.await(counter, "log:*=0");
    try (var client = ClientBuilder.newClient();
        FakeProvider live = new FakeProvider(Behavior.ECHO)) {
      Function<URI, String> call =
          uri -> client.target(uri).request().post(Entity.text("tea"), String.class);
      CountedSources.assertCallsCounted(
          counter, CallsIT.class.getName(), RuntimeException.class, call);
      FakeProvider.DEAD.forEach(dead -> muster().register("jakarta", dead));
      muster().register("jakarta", live.instance("live"));
      for (int i = 0; i < 10; i++) {
        assertEquals("tea", call.apply(URI.create("stork://jakarta")));
      }
      assertEquals(10, live.requests());
    }
  }

  @Test
  void registersItsSchemeAndPortsWhichCallersUse() throws Exception {
    router.post("/echo").order(-1).handler(call -> call.end(call.request().scheme()));
    awaitListed("self", 1);
    Instance self = muster().instances("self").instances().get(0);
    int management = ConfigProvider.getConfig().getValue("quarkus.management.port", int.class);
    assertTrue(self.ports().contains(new Port("management", management, "https")), self::toString);
    assertEquals("https", client("self", 30).echo(""));

    FakeProvider.DEAD.forEach(dead -> muster().register("self", dead));
    awaitListed("self", 3);
    var counts = new CountingContract(muster(), "/");
    var health = HealthGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
    for (int i = 0; i < 10; i++) {
      assertEquals(
          "SERVING", health.check(HealthCheckRequest.getDefaultInstance()).getStatus().name());
    }
    SourceCounter sources = muster().requestCounter().sources();
    CountedSources.await(sources, "log:*=0");
    Statuses.assertCounted(channel, counts);
    CountedSources.await(sources, "call:Statuses=3/4");
  }
}
