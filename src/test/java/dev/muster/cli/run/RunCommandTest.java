package dev.muster.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cli.CliFixture;
import dev.muster.cli.RunProxy;
import dev.muster.cluster.Await;
import dev.muster.config.ProcessNodes;
import dev.muster.config.application.process.ProcessMark;
import dev.muster.error.ErrorCode;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import jakarta.inject.Inject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@QuarkusTest
class RunCommandTest extends CliFixture {
  /** Records its value, and exits when it is told to, which leaves an orphan. */
  private static final String PROGRAM =
      """
      cd "$(dirname "$0")"
      [ "$POOL" != crash ] || { echo crash >>starts; exit 9; }
      sleep 300 >/dev/null 2>&1 &
      echo $! >orphan
      trap 'rm -f up; exit 0' TERM
      echo "$POOL" >>starts
      [ "$POOL" = sick ] || touch up
      while [ -e starts ] && ! rm exit 2>/dev/null; do sleep 0.1 & wait $!; done
      rm -f up exit
      exit 5
      """;

  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  @Inject ReplicatedStore store;
  private RunProxy proxy;
  private CompletableFuture<Run> wrapper;

  @BeforeEach
  void prepare() throws IOException {
    proxy = new RunProxy(URI.create(url()));
    proxy.isHealthy = () -> Files.exists(directory.resolve("up"));
    file("starts", "");
    put("application.properties", "shared=1");
    put("web.properties", "pool=1\nspare=1");
  }

  @AfterEach
  void stop() {
    if (wrapper != null) {
      Await.until(
          "the wrapper ends",
          () -> !Files.deleteIfExists(directory.resolve("starts")) && wrapper.isDone());
    }
    proxy.close();
  }

  private void put(String item, String content) throws IOException {
    ok("config", "put", item, file("upload", content), "--bake=0s");
  }

  private String[] arguments(String... more) {
    return Stream.concat(
            Stream.of(
                "run",
                "--app=web",
                "--url=http://127.0.0.1:" + proxy.port(),
                "--cache-dir=" + directory.resolve("cache"),
                "--port=" + proxy.port(),
                "--health=/healthz",
                "--drain-timeout=1"),
            Stream.of(more))
        .toArray(String[]::new);
  }

  private void start(String... options) throws IOException {
    String[] command =
        arguments(
            Stream.concat(Stream.of(options), Stream.of("sh", file("program", PROGRAM)))
                .toArray(String[]::new));
    wrapper =
        CompletableFuture.supplyAsync(
            () -> run(new ByteArrayOutputStream(), log, command), task -> new Thread(task).start());
  }

  private void await(Object expected, Callable<?> actual) {
    Await.that("the wrapper")
        .untilAsserted(() -> assertEquals(expected, actual.call(), () -> log.toString(UTF_8)));
  }

  private List<String> starts() throws IOException {
    return Files.readAllLines(directory.resolve("starts"));
  }

  /** Returns a field of each process's report. */
  private List<String> reports(String item, String field) {
    return RestAssured.get(api("/reports/" + item)).jsonPath().getList("reports." + field).stream()
        .map(String::valueOf)
        .sorted()
        .toList();
  }

  private void awaitResults(String... expected) {
    await(List.of(expected), () -> reports("web.properties", "result"));
  }

  private int passing() {
    return RestAssured.get(api("/services/web/instances?health=passing"))
        .jsonPath()
        .getList("instances")
        .size();
  }

  /** Restarts the first process. The change loses a key, so the wrapper asks at once. */
  private void restartWith(String pool) throws IOException {
    awaitResults("applied");
    await(1, this::passing);
    proxy.permits =
        consent ->
            consent.path("losesKeys").asBoolean()
                && consent.get("run").equals(proxy.consents.get(0).get("run"));
    put("web.properties", "pool=" + pool);
  }

  private void assertEnded(String pid) {
    assertEquals(
        Optional.empty(),
        ProcessHandle.of(Long.parseLong(pid.strip())).flatMap(each -> each.info().command()));
  }

  @Test
  void withoutRestartsItReportsChangesAndLeavesACrashToTheSupervisor() throws IOException {
    environment.put("SPARE", "own");
    start();
    awaitResults("applied");
    await(1, this::passing);
    assertEquals(List.of("[spare]"), reports("web.properties", "overriddenKeys"));

    put("web.properties", "pool=2\nspare=2");
    awaitResults("needs-restart");
    assertEquals(List.of("[pool]"), reports("web.properties", "restartKeys"));
    put("web.properties", "ld.preload=x");
    awaitResults("failed");
    assertContains("reserved variable LD_PRELOAD", log.toString(UTF_8));
    await(List.of("applied"), () -> reports("application.properties", "result"));
    put("web.properties", "pool=1\nspare=3");
    awaitResults("overridden");
    ok("config", "delete", "application.properties", "--allow", "drop");
    awaitResults("needs-restart");

    file("exit", "");
    assertEquals(5, wrapper.join().exit());
    assertEquals(List.of("1"), starts());
    assertEquals(List.of(), proxy.consents);
    await(0, this::passing);
    assertEnded(Files.readString(directory.resolve("orphan")));
  }

  @Test
  void aPermitStartsANewProcessWhoseEarlyCrashRestoresTheOldValues() throws IOException {
    start("--restart");
    restartWith("2");
    await(List.of("1", "2"), this::starts);
    await(List.of("applied", "applied"), () -> reports("application.properties", "result"));
    assertTrue(proxy.requests.contains("PUT drain"));

    file("exit", "");
    await(List.of("1", "2", "1"), this::starts);
    await(2, () -> Collections.frequency(reports("web.properties", "result"), "failed"));
  }

  @ParameterizedTest
  @CsvSource({"crash, 60, exited with 9", "sick, 1, not healthy within 1 s"})
  void aFailedStartIsReportedAndItsRollbackNeedsNoRestart(String value, int seconds, String reason)
      throws IOException {
    ok(arguments("true"));
    put("web.properties", "pool=" + value);
    start("--restart", "--start-timeout=" + seconds);
    await(1, this::passing);
    assertTrue(reports("web.properties", "result").contains("failed"));
    assertFalse(reports("application.properties", "result").contains("failed"));

    put("web.properties", "pool=1\nspare=1");
    await(true, () -> reports("web.properties", "result").contains("applied"));
    assertContains(reason, log.toString(UTF_8));
    assertEquals(1, Collections.frequency(starts(), "1"));
  }

  @Test
  void aPermitThatIsNotCommittedEndsTheDrainAndStopsNothing() throws IOException {
    start("--restart");
    await(1, this::passing);
    proxy.permits =
        consent -> proxy.consents.stream().noneMatch(each -> each.path("exiting").asBoolean());
    put("web.properties", "pool=2");
    await(true, () -> proxy.consents.stream().anyMatch(each -> each.path("exiting").asBoolean()));
    await(
        true,
        () -> proxy.requests.lastIndexOf("DELETE drain") > proxy.requests.indexOf("PUT drain"));
    await(false, () -> proxy.consents.get(proxy.consents.size() - 1).path("exiting").asBoolean());
    await(1, this::passing);
    assertEquals(List.of("1"), starts());
  }

  @Test
  void aStartDuringAnOutageUsesAPrivateCacheAndCatchesUp() throws IOException {
    ok(arguments("true"));
    Path cache = RunCacheTest.valueFiles(directory.resolve("cache")).getFirst();
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(cache)));
    put("web.properties", "pool=2");
    proxy.isDown = true;
    start();
    await(true, () -> log.toString(UTF_8).contains("could not be registered"));

    proxy.isDown = false;
    await(1, this::passing);
    await(true, () -> reports("web.properties", "result").contains("needs-restart"));
    assertEquals(List.of("1"), starts());
  }

  @ParameterizedTest
  @EnumSource(names = {"INVALID_TOKEN", "NOT_ALLOWED"})
  void aRefusedStartGoesOnOnlyWithACache(ErrorCode refusal) throws IOException {
    proxy.refusal = refusal;
    proxy.refusedPath = "/api";
    assertContains("Refused.", exits(1, arguments("true")).err());
    proxy.refusedPath = null;
    ok(arguments("true"));

    proxy.refusedPath = "/api";
    Run job = ok(arguments("--", "sh", "-c", "[ $POOL = 1 ]"));
    assertContains("Starting with the last values that ran. Refused.", job.err());
  }

  /** Only the client's declaration has that value, so the test cannot pass by waiting. */
  @Test
  void aJobsProcessEndsWithIt() throws IOException {
    ok("run", "--app=web", "--cache-dir=" + directory.resolve("cache"), "true");
    await(
        List.of(ProcessMark.DECLARED),
        () ->
            store.local().tree().children(NamespaceNodes.processes(namespace)).values().stream()
                .map(record -> record.attributes().get(ProcessNodes.ENDED))
                .toList());
  }

  @Test
  void runsWithoutAUsableCacheDirectory() throws IOException {
    Run job = ok("run", "--app=web", "--cache-dir=" + file("plain", "") + "/cache", "true");
    assertContains("Cannot use the cache", job.err());
  }

  /** Runs a job, and returns its environment. */
  private List<String> variables(String... options) throws IOException {
    Path output = directory.resolve("variables");
    ok(
        arguments(
            Stream.concat(Stream.of(options), Stream.of("--", "sh", "-c", "env >" + output))
                .toArray(String[]::new)));
    // The client's name is a new one for each start.
    return Files.readAllLines(output).stream()
        .filter(line -> !line.startsWith("MUSTER_RUN_CLIENT="))
        .toList();
  }

  @Test
  void envFilesLieBetweenTheLayersAndTheRealEnvironment() throws IOException {
    environment.putAll(Map.of("REGION", "real", "MUSTER_PASSWORD", "hidden"));
    put("web.properties", "pool=1\nspare=1\nlink=${pool}/${mail__host:none}");
    put("a.env", "POOL=2\nmail__host=a\nREGION=a\nspare=a\nX='${Y}'\nY='${X}'");
    put("b.env", "POOL=${POOL}3\nTF_VAR_zone=$REGION${MUSTER_PASSWORD:-}");

    List<String> variables = variables("--env-file=a.env", "--env-file=b.env");

    for (String expected :
        List.of(
            "POOL=23",
            "LINK=23/a",
            "mail__host=a",
            "TF_VAR_zone=real",
            "SPARE=1",
            "spare=a",
            "X=${Y}")) {
      assertTrue(variables.contains(expected), expected);
    }
    assertFalse(variables.contains("REGION=a"));
    assertTrue(variables().contains("POOL=1"));
    proxy.isDown = true;
    assertEquals(variables, variables("--env-file=a.env", "--env-file=b.env"));
  }

  private void addServiceLink(String service, String host, String link) {
    environment.put(service + "_SERVICE_HOST", host);
    environment.put(service + "_SERVICE_PORT", "80");
    environment.put(service + "_PORT", link);
  }

  @Test
  void theConfigurationWinsOverTheLinkOfAKubernetesService() throws IOException {
    addServiceLink("REDIS", "10.0.0.1", "tcp://10.0.0.1:80");
    addServiceLink("STATSD", "fd00::1", "udp://[fd00::1]:80");
    addServiceLink("MAIL", "10.0.0.2", "tcp://10.0.0.2:80");
    addServiceLink("DB", "10.0.0.3", "tcp://proxy:80");
    put("web.properties", "statsd.port=8125\nstats=${statsd.port}\nsmtp=${MAIL_PORT}");
    put("web.env", "REDIS_PORT=6379\nCACHE=$REDIS_PORT\nRELAY=$MAIL_PORT\nDB_PORT=1\nDB=$DB_PORT");

    List<String> variables = variables("--env-file=web.env");

    for (String expected :
        List.of(
            "REDIS_PORT=6379",
            "CACHE=6379",
            "STATSD_PORT=8125",
            "STATS=8125",
            "SMTP=tcp://10.0.0.2:80",
            "RELAY=tcp://10.0.0.2:80",
            "DB=tcp://proxy:80")) {
      assertTrue(variables.contains(expected), expected);
    }
    assertFalse(variables.contains("DB_PORT=1"));
  }

  @Test
  void registersAZoneAVersionTagsAndAWeight() throws IOException {
    assertContains("zone", exits(1, arguments("--zone=eu 1", "true")).err());
    assertContains("weight", exits(1, arguments("--weight=-1", "true")).err());
    assertContains("require --port", exits(1, "run", "--app=web", "--tag=a", "true").err());

    start("--zone=eu-1a", "--app-version=2.1.0", "--tag=blue", "--tag=api", "--weight=5");

    await(1, this::passing);
    var instance = RestAssured.get(api("/services/web/instances")).jsonPath();
    assertEquals(
        List.of("eu-1a", "2.1.0", List.of("api", "blue"), 5),
        Stream.of("zone", "version", "tags", "weight")
            .map(field -> instance.<Object>get("instances[0]." + field))
            .toList());
  }

  @Test
  void anEnvFileAloneHasStatusesAndWarnings() throws IOException {
    ok("config", "delete", "application.properties");
    ok("config", "delete", "web.properties");
    put("web.env", "POOL=1\nSPARE=pa$$word");
    start("--env-file=web.env");
    await(List.of("applied"), () -> reports("web.env", "result"));

    Run write = ok("config", "put", "web.env", file("upload", "POOL=2"), "--bake=0s");

    assertContains("lose the key SPARE", write.err());
    assertFalse(write.err().contains("not a layer"));
    await(List.of("[POOL, SPARE]"), () -> reports("web.env", "restartKeys"));
  }

  @Test
  void explainsAnEnvFileThatCannotBeUsed() throws IOException {
    String[] job = arguments("--env-file=web.env", "true");
    assertContains("'web.env' is not an item", exits(1, job).err());
    put("web.env", "A=1\nB='open");
    assertContains("web.env, line 2", exits(1, job).err());
    put("web.env", "NODE_OPTIONS=-x\nPAGER=cat");
    assertContains("--allow-env NODE_OPTIONS,PAGER.", exits(1, job).err());
    assertTrue(
        variables("--env-file=web.env", "--allow-env=NODE_OPTIONS,PAGER")
            .contains("NODE_OPTIONS=-x"));
  }

  @Test
  void anUnsetVariableInAnEnvFileKeepsTheProgramFromStarting() throws IOException {
    put("web.env", "POOL=1\nPASSWORD=pa$word1");
    String error = exits(1, arguments("--env-file=web.env", "true")).err();
    assertContains("web.env, line 2", error);
    assertContains("$$", error);
    assertFalse(error.contains("word1"), error);

    environment.put("PASSWORD", "real");
    ok(arguments("--env-file=web.env", "true"));
    environment.remove("PASSWORD");
    put("web.env", "A=pa$$word1\nB='pa$word1'\nC=${UNSET:-}\nD=${UNSET:+x}");
    assertTrue(
        variables("--env-file=web.env")
            .containsAll(List.of("A=pa$word1", "B=pa$word1", "C=", "D=")));
  }

  @Test
  void anUnresolvedReferenceKeepsTheProgramFromStarting() throws IOException {
    put("web.properties", "link=${url}\nurl=${missing.key}");
    assertContains(
        "web.properties, line 2: The reference ${missing.key}", exits(1, arguments("true")).err());

    environment.put("MISSING_KEY", "real");
    assertTrue(variables().contains("LINK=real"));
    environment.remove("MISSING_KEY");
    put("web.properties", "a=${missing.key:none}\nb=\\\\${missing.key}\nc=${b}");
    assertTrue(variables().containsAll(List.of("A=none", "B=${missing.key}", "C=${missing.key}")));
  }

  @Test
  void refusesAMisspeltApplicationAndWarnsOfAPortInUse() throws IOException {
    assertFalse(ok(arguments("true")).err().contains("Warning"));

    String cache = "--cache-dir=" + directory.resolve("cache");
    assertContains("Did you mean --app web?", exits(1, "run", "--app=wbe", cache, "true").err());
    String other = ok("run", "--app=reports", cache, "true").err();
    assertContains("Using application.properties.", other);
    assertContains("'reports' has no item of its own", other);

    file("up", "");
    assertContains("health check of port " + proxy.port(), ok(arguments("true")).err());
  }

  @Test
  void explainsWhatCannotStart() throws IOException {
    assertContains("'./missing' does not exist", exits(1, arguments("./missing")).err());
    assertContains("requires --restart", exits(1, arguments("--restart-single", "true")).err());
    put("web.properties", "path=/uploads");
    assertContains("--env-prefix", exits(1, arguments("true")).err());
    ok(arguments("--env-prefix=APP_", "--", "sh", "-c", "[ $APP_PATH = /uploads ]"));
    put("web.properties", "large=" + "x".repeat(128 << 10));
    assertContains("LARGE exceeds", exits(1, arguments("true")).err());
  }
}
