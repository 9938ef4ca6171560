package dev.muster.cli.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.cli.CliFixture;
import dev.muster.cluster.Await;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Renders secrets, on a server that has a master key and checks permissions. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class SyncSecretsTest extends CliFixture {
  @ConfigProperty(name = "muster.data.dir")
  Path data;

  @Override
  protected Run run(ByteArrayOutputStream out, String... arguments) {
    if (!environment.containsKey("MUSTER_TOKEN")) {
      Path token = data.resolve("admin-token");
      Await.until(
          "the admin token is valid",
          () -> {
            environment.put("MUSTER_TOKEN", Files.exists(token) ? Files.readString(token) : "");
            return super.run(new ByteArrayOutputStream(), "role", "list").exit() == 0;
          });
    }
    return super.run(out, arguments);
  }

  @Test
  void aSecretReachesTheFileButNoMessage() throws IOException {
    ok("config", "put", "edge.properties", file("a", "password=hunter2 swordfish\n"), "--secret");
    ok("config", "put", "application.properties", file("b", "auth=admin:${password}\n"));
    String out = directory.resolve("out").toString();
    String template = "--template=" + file("a.conf.qute", "auth {config('auth')}\n");
    String quoting = file("check", "ls -l $1; cat $1; cut -d ' ' -f 3 $1; exit 1");

    Run rejected =
        exits(3, "sync", out, "--app=edge", template, "--once", "--check=sh " + quoting + " {}");
    assertContains("-rw------- ", rejected.err());
    assertContains("auth ***", rejected.err());
    String misuse = "--template=" + file("b.conf.qute", "{service('a', config('password'), 1)}");
    Run failed = exits(1, "sync", out, "--app=edge", misuse, "--once");
    assertContains("'***' is not a filter", failed.err());
    String printed = rejected.toString() + failed;
    assertFalse(printed.contains("hunter2") || printed.contains("swordfish"), printed);

    ok("sync", out, "--app=edge", template, "--once");
    Path file = Path.of(out, "a.conf");
    assertEquals("auth admin:hunter2 swordfish\n", Files.readString(file));
    assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }

  @Test
  void aFileThatEverybodyCanReadGetsNoSecret() throws IOException {
    ok("config", "put", "db.properties", file("a", "password=sword\\\\fish\n"), "--secret");
    String out = directory.resolve("out").toString();
    for (String name : List.of("a.conf", "application.properties")) {
      Path file = Path.of(file("out/" + name, "by hand"));
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }
    String template = "--template=" + file("a.conf.qute", "{config('password')}");
    assertContains("--mode", exits(3, "sync", out, "--app=db", template, "--once").err());
    assertContains("--mode", exits(3, "sync", out, "--app=db", "--once").err());
    assertEquals("by hand", Files.readString(Path.of(out, "a.conf")));
    assertEquals("by hand", Files.readString(Path.of(out, "application.properties")));
    ok("sync", out, "--app=db", "--once", "--mode=640");

    file("a.conf.qute", "A swordfish is not the secret.");
    ok("sync", out, "--app=db", template, "--once");
    assertEquals(
        "rw-r--r--",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(out, "a.conf"))));
  }

  @Test
  void aFolderNeedsOnlyItsOwnGrant() throws IOException {
    ok("config", "put", "own/a.txt", file("a", "one"));
    ok("role", "put", namespace, "--grant", "read:/namespaces/" + namespace + "/configs/own");
    String token = file("token", ok("token", "create", namespace, "--role", namespace).out());

    ok("sync", directory.toString(), "--prefix=own", "--once", "--token-file=" + token);
    assertEquals("one", Files.readString(directory.resolve("a.txt")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--app=gate", "--prefix=gate/"})
  void theReloadCommandsOutputIsMasked(String source) throws IOException {
    String item = source.startsWith("--app") ? "gate.properties" : "gate/site.conf";
    ok("config", "put", item, file("a", "pin=hunter2\n"), "--secret");
    String out = directory.resolve("out").toString();

    Run failed =
        exits(3, "sync", out, source, "--once", "--", "sh", "-c", "cat $0/* >&2; exit 1", out);
    assertContains("***", failed.err());
    assertFalse(failed.toString().contains("hunter2"), failed.toString());
  }
}
