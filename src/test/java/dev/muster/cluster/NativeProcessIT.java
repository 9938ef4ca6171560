package dev.muster.cluster;

import static dev.muster.cluster.NativeNode.API;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.version.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the native executable's command line and exit codes. */
@Tag("native")
class NativeProcessIT {
  @TempDir Path directory;
  private NativeNode node;

  @BeforeEach
  void create() throws IOException {
    node = new NativeNode(directory);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void runsCommands() throws Exception {
    assertEquals("muster " + Version.CURRENT + "\n", node.shell("muster --version"));
    node.start()
        .shell(
            """
            mkdir files && printf 'a: 1' >files/größe.yaml
            printf '{"required": ["a"]}' >schema.json
            muster validate files --schema größe.yaml=schema.json
            muster apply files -m 'Größe'
            muster backup save saved
            muster backup verify saved
            printf 'a: 2' | muster config put größe.yaml -
            muster restore namespace default saved --yes
            muster doctor
            muster completion
            """);
    assertEquals("a: 1", node.shell("muster config get größe.yaml"));
    assertEquals("a: 1", node.get(API + "/configs/gr%C3%B6%C3%9Fe.yaml").expect(200).text());
  }

  @Test
  void setupWritesAndRenewsTheFilesOfASecuredNode() throws Exception {
    int httpsPort = Ports.free();
    node.shell(
        """
        muster setup prod n1@127.0.0.1 --https-name localhost
        muster setup prod n2@127.0.0.2
        muster setup prod --renew
        """);
    node.process
        .set("muster.credentials.dir", directory.resolve("prod/n1").toString())
        .set("quarkus.http.ssl-port", Integer.toString(httpsPort))
        .start();
    Await.until(
        MusterProcess.READY_WITHIN,
        node.process::output,
        () ->
            Stream.of("token is valid", "Listening on").allMatch(node.process.output()::contains));
    String tokens =
        node.shell("source prod/admin.env; muster token list --url https://localhost:" + httpsPort);
    assertTrue(tokens.contains("admin"), tokens);
  }

  @Test
  void lockPassesJvmOptionsToItsCommand() throws Exception {
    String command = "java -Dfoo=1 -Xmx1g -XX:+UseG1GC -Dname=größe";
    assertEquals(command + "\n", node.start().shell("muster lock x -- echo " + command));
  }

  @Test
  void runPassesValuesSignalsAndTheExitCodeAndStartsFromItsCache() throws Exception {
    Files.writeString(
        directory.resolve("program"),
        """
        trap 'exit 7' TERM
        for name in HUP USR1 USR2; do trap "touch $name" $name; done
        echo $SIZE $title
        sleep 60 &
        while kill -0 $!; do wait; done
        """);
    String output =
        node.start()
            .shell(
"""
printf 'size: groß' | muster config put web.yaml - >/dev/null 2>log
printf 'title="Café" # Shown' | muster config put web.env - >/dev/null 2>log
muster run --app web --env-file web.env --cache-dir cache --forward-sighup --restart --port ${MUSTER_URL##*:} --health /q/health -- sh program 2>log &
until muster app status web --healthy >/dev/null 2>&1; do sleep 0.1; done
for name in HUP USR1 USR2; do kill -s $name $!; until [ -f $name ]; do sleep 0.1; done; done
kill $!
wait $! || echo $?
grep Cannot log || true
""");
    assertEquals("groß Café\n7\n", output);

    node.process.stop();
    assertEquals(
        "groß\n",
        node.shell(
            "muster run --app web --env-file web.env --cache-dir cache -- printenv SIZE 2>log"));
  }

  @Test
  void serverReadsJavaOptsAndWritesJsonLogs() throws Exception {
    node.process.command(
        List.of(
            "env",
            "JAVA_OPTS=-Xmx256m -XX:+UseG1GC -Dmuster.zookeeper.enabled=false",
            "QUARKUS_LOG_CONSOLE_JSON_ENABLED=true",
            directory.resolve("muster").toString(),
            "server",
            "--port=" + node.process.httpPort()));
    long capacity = node.start().get("/api/v1/cluster").json().path("dataCapacityBytes").asLong();
    assertEquals((256 - 96) / 5.0, capacity / 1048576.0, 5);
    assertTrue(node.process.output().startsWith("{\"timestamp\""), node.process::output);
    assertEquals(143, node.process.stop());
  }

  @Test
  void rejectsAnInvalidOption() throws Exception {
    String output = node.shell("muster -Xmxlots doctor || echo $?");
    assertTrue(output.matches("Error: .*-Xmxlots.*\n2\n"), output);
  }

  @Test
  void exitsOnOutOfMemoryError() throws Exception {
    String yaml =
        IntStream.range(0, 55_000)
            .mapToObj(i -> "key%06d: v%05d\n".formatted(i, i))
            .collect(Collectors.joining());
    node.process.jvm("-Xmx24m", "-Xmn12m");
    node.start();
    assertThrows(IOException.class, () -> node.send("PUT", API + "/configs/a.yaml", yaml));
    assertEquals(3, node.process.awaitExit(), node.process::output);
    assertTrue(node.process.output().contains("OutOfMemoryError"), node.process::output);
  }
}
