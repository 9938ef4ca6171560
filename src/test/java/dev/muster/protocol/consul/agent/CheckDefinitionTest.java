package dev.muster.protocol.consul.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.compat.consul.GoJson;
import dev.muster.compat.consul.agent.CheckDefinition;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.CheckTlsSettings;
import dev.muster.discovery.health.check.TargetPort;
import dev.muster.discovery.health.check.TestChecks;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckDefinitionTest {
  private static CheckDefinition parse(String fields) {
    return GoJson.decode(
        ("{" + fields + "}").replace('\'', '"').getBytes(StandardCharsets.UTF_8),
        CheckDefinition.class);
  }

  private static CheckSpec spec(String fields) {
    return parse("'interval':'1500ms'," + fields).toSpec("c", "app");
  }

  @ParameterizedTest
  @CsvSource({
    "/health, app, 8080, /health",
    "http://localhost:81, app, 81, /",
    "http://[::1]:81/a?b=c#d, app, 81, /a?b=c",
    "/a b/é%20, app, 8080, /a%20b/%C3%A9%20",
    "https://APP?x, app, 443, /?x",
    "http://admin_1/up, admin_1, 80, /up"
  })
  void resolvesUrlsAgainstTheInstance(String url, String host, int port, String path) {
    var http = (CheckSpec.Http) spec("'http':'" + url + "'");
    assertEquals(host, http.settings().port().hostOr("app"));
    assertEquals(port, http.settings().port().resolve(8080, Map.of()));
    assertEquals(path, http.path());
    assertEquals(url.startsWith("https"), http.tls() != null);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "'HTTP':'http://a:b@localhost:81/x', localhost:81",
        "'HTTP':'http://[::1]/', [::1]",
        "\"'HTTP':'http://localhost','Header':{'host':['mine']}\", mine",
        "'HTTP':'http://app:81',",
        "'HTTP':'/health',"
      })
  void theHostHeaderIsTheUrlsAlsoIfTheProbeGoesToTheInstance(String fields, String host) {
    assertEquals(host, ((CheckSpec.Http) spec(fields)).headers().get("host"));
  }

  @Test
  void turnsCredentialsIntoAHeader() {
    var http = (CheckSpec.Http) spec("'HTTP':'http://a:b@app','Header':{'X-A':['1','2']}");
    assertEquals(
        Map.of("authorization", "Basic YTpi", "user-agent", "Consul Health Check", "x-a", "1, 2"),
        http.headers());
  }

  @Test
  void acceptsTheHeadersThatConsulAccepts() {
    String token = "Bearer " + "t".repeat(8_000);
    var http =
        (CheckSpec.Http)
            spec(
                "'HTTP':'/','Header':{'Connection':['close'],'user-agent':['mine'],'Authorization':['%s']}"
                    .formatted(token));
    assertEquals(Map.of("authorization", token, "user-agent", "mine"), http.headers());
  }

  @Test
  void convertsGrpcChecks() {
    CheckSettings settings =
        TestChecks.withThresholds(TestChecks.withTiming(CheckSettings.of("c"), 2_000, 10_000), 1, 4)
            .withPort(new TargetPort.Numbered(90));
    assertEquals(
        new CheckSpec.Grpc(settings, "shop.Cart", new CheckTlsSettings(false, null, null)),
        spec(
            "'GRPC':'app:90/shop.Cart','GRPCUseTLS':true,'tls_skip_verify':true,'FailuresBeforeCritical':4"));
  }

  @Test
  void deregistersAfterAtLeastAMinute() {
    var editor = new RegistrationEditor("web", "w", Registration.of("app", 80));
    editor.putCheck("service:w", parse("'TTL':5000000000,'DeregisterCriticalServiceAfter':'1s'"));
    assertEquals(new Presence.Lease(5_000, 60_000L), editor.build().presence());
    assertEquals(
        Map.of(InstanceStatus.HEARTBEAT, 60_000L), editor.build().agent().removeAfterMillis());
  }

  @Test
  void theTimeoutMayExceedTheInterval() {
    CheckDefinition check = parse("'TCP':'app:90','Interval':'1s','Timeout':'5s'");
    assertEquals(5_000, check.toSpec("c", "app").settings().timeoutMillis());
  }
}
