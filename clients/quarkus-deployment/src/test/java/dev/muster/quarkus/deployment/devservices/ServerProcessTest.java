package dev.muster.quarkus.deployment.devservices;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests process handling, with shell scripts as the installed executable. */
@Timeout(90)
class ServerProcessTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path directory;

  /** Launches a server, prints its directory and waits to be killed. */
  static final class Owner {
    public static void main(String[] arguments) throws Exception {
      try (ServerProcess process = ServerProcess.launch(Path.of(arguments[0]), 0)) {
        process.awaitUrl(TIMEOUT);
        System.out.println(process.directory());
        System.in.read();
      }
    }
  }

  private Path script(String commands) throws IOException {
    Path script = Files.writeString(directory.resolve("muster"), "#!/bin/sh\n" + commands);
    assertTrue(script.toFile().setExecutable(true));
    return script;
  }

  @Test
  void stopsServerAndDeletesDataWhenOwnerIsKilled() throws Exception {
    Path server = script("echo 'Listening on: http://127.0.0.1:1'; exec sleep 120");
    String classPath = System.getProperty("java.class.path");
    Process owner =
        new ProcessBuilder(
                ServerProcess.OWN_JAVA, "-cp", classPath, Owner.class.getName(), server.toString())
            .start();
    Path data = Path.of(owner.inputReader().readLine());
    ProcessHandle running =
        owner.children().flatMap(ProcessHandle::children).findAny().orElseThrow();
    assertTrue(Files.exists(data));

    owner.destroyForcibly();

    Await.until("the data is deleted", () -> !Files.exists(data));
    assertFalse(running.isAlive());
  }

  @Test
  void reportsOutputOfServerThatExits() throws Exception {
    try (ServerProcess process = ServerProcess.launch(script("echo Port in use >&2; exit 1"), 0)) {
      String message =
          assertThrows(IOException.class, () -> process.awaitUrl(TIMEOUT)).getMessage();
      assertTrue(message.contains("exited") && message.contains("Port in use"), message);
    }
  }

  @Test
  void timesOutAndStopsSilentServer() throws Exception {
    ServerProcess process = ServerProcess.launch(script("exec sleep 120"), 0);
    assertThrows(IOException.class, () -> process.awaitUrl(Duration.ZERO));
    process.close();
    assertFalse(process.isAlive());
    assertFalse(Files.exists(process.directory()));
  }

  @Test
  void rejectsPathThatIsNotAServer() throws Exception {
    Path text = Files.writeString(directory.resolve("notes.txt"), "");
    for (Path path : List.of(directory, text, directory.resolve("missing.jar"))) {
      Exception e =
          assertThrows(IllegalArgumentException.class, () -> ServerProcess.launch(path, 0));
      assertTrue(e.getMessage().contains(path.toString()), e.getMessage());
    }
    Path corrupt = Files.writeString(directory.resolve("muster.tar.gz"), "text");
    assertThrows(IOException.class, () -> ServerProcess.launch(corrupt, 0));
  }
}
