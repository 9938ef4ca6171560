package dev.muster.config.secret;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.error.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyCommandTest {
  private static final byte[] DATA_KEY = Aes.newKey();
  private static final byte[] CONTEXT = {1, 2, 3};

  @TempDir private Path folder;

  @Test
  void unwrapRequiresSameIdAndContext() throws IOException {
    KeyCommand command = KeyCommand.of(TestMasterKeys.command(folder));
    byte[] wrapped = command.key("a").wrap(DATA_KEY, CONTEXT);
    assertArrayEquals(DATA_KEY, command.key("a").unwrap(wrapped, CONTEXT));
    assertNull(command.key("a").unwrap(wrapped, new byte[] {1}));
    assertThrows(SecretException.class, () -> command.key("b").unwrap(wrapped, CONTEXT));
    assertEquals("wrap a", TestMasterKeys.runs(folder).get(0));
  }

  /** The test's key service does not detect tampering itself. */
  @Test
  void rejectsTamperedDataKey() throws IOException {
    MasterKey key = KeyCommand.of(TestMasterKeys.command(folder)).key("a");
    byte[] wrapped = key.wrap(DATA_KEY, CONTEXT);
    int first = "a.".length();
    wrapped[first] = (byte) (wrapped[first] == 'A' ? 'B' : 'A');
    assertNull(key.unwrap(wrapped, CONTEXT));
  }

  @Test
  void mixesCommandKeysWithLocalKeys() throws IOException {
    KeyCommand command = KeyCommand.of(TestMasterKeys.command(folder));
    KeyRing ring = KeyRing.of("b:command," + TestMasterKeys.text("a"), command);
    assertEquals("b", ring.currentId());
    for (String id : List.of("a", "b")) {
      byte[] wrapped = ring.wrap(id, DATA_KEY, CONTEXT);
      assertArrayEquals(DATA_KEY, ring.unwrap(id, wrapped, CONTEXT));
      assertThrows(SecretException.class, () -> ring.unwrap(id, wrapped, new byte[] {1}));
    }
    // The command is asked only about data keys that name its key.
    byte[] managed = ring.wrap("b", DATA_KEY, CONTEXT);
    assertThrows(SecretException.class, () -> ring.unwrap("a", managed, CONTEXT));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "exit 1",
        "echo hello",
        "printf 'two\\nlines'",
        "exec cat /dev/zero",
        "[ $1 = wrap ] && cat || echo '*'",
        "[ $1 = wrap ] && cat || echo aGVsbG8=",
      })
  void wrapFailsUnlessRoundTripWorks(String shell) throws IOException {
    KeyCommand command = KeyCommand.of(TestMasterKeys.program(folder, shell));
    SecretException error =
        assertThrows(SecretException.class, () -> command.key("a").wrap(DATA_KEY, CONTEXT));
    assertEquals(ErrorCode.NO_MASTER_KEY, error.code());
    assertTrue(error.getMessage().contains("muster.secrets.key-command"), error::toString);
  }

  @Test
  void keyRingReportsUnusableKeys() throws IOException {
    KeyCommand command = KeyCommand.of(TestMasterKeys.program(folder, "[ $2 = b ] && cat"));
    String text = TestMasterKeys.text("a") + ",b:command,c:command";
    assertEquals(List.of("c"), KeyRing.of(text, command).findUnusable());
  }

  @ParameterizedTest
  @CsvSource({
    "MUSTER_SECRETS_KEYS, true",
    "_PROD_MUSTER_SECRETS_KEYS, true",
    "muster.secrets.keys, true",
    "MUSTER_SECRETS_KEY_FILE, false",
    "VAULT_TOKEN, false",
  })
  void detectsEnvironmentVariablesWithMasterKeys(String variable, boolean hasKeys) {
    assertEquals(hasKeys, LineProgram.hasMasterKeys(variable));
  }

  @Test
  void reportsExitCodeAndStderr() throws IOException {
    LineProgram program = program("echo 'permission\n denied' >&2; exit 3", Duration.ofMinutes(1));
    IOException failed = assertThrows(IOException.class, () -> program.run(List.of(), "x"));
    assertEquals("exit code 3: permission denied", failed.getMessage());
  }

  @Test
  void timeoutKillsProgramAndDescendants() throws Exception {
    Path file = Files.createFile(folder.resolve("kms.pid"));
    for (int seconds = 1;
        seconds < 100 && Files.size(file) == 0;
        seconds *=
            3) { // Retries with a longer timeout if the program was killed before it wrote the pid.
      LineProgram program =
          program("sleep 600 & echo $! > \"$0.pid\"; wait", Duration.ofSeconds(seconds));
      assertThrows(TimeoutException.class, () -> program.run(List.of(), "x"));
    }
    long pid = Long.parseLong(Files.readString(file).strip());
    ProcessHandle child = ProcessHandle.of(pid).orElse(null);
    if (child != null) {
      child.onExit().get(30, TimeUnit.SECONDS);
    }
  }

  @Test
  void doesNotWaitForOrphanedChild() throws Exception {
    LineProgram program =
        program("sleep 600 & echo $! > \"$0.pid\"; echo done", Duration.ofMinutes(5));
    assertEquals("done", program.run(List.of(), "x"));
    long pid = Long.parseLong(Files.readString(folder.resolve("kms.pid")).strip());
    assertTrue(ProcessHandle.of(pid).orElseThrow().destroyForcibly());
  }

  private LineProgram program(String shell, Duration timeout) throws IOException {
    return new LineProgram(List.of(TestMasterKeys.program(folder, shell).split(" ")), timeout);
  }

  @ParameterizedTest
  @CsvSource({"exec sleep 600, 2", "sleep 2; exit 2, 60"})
  @Tag("extended")
  void onlyOneCallerProbesHangingProgram(String failure, int timeoutSeconds) throws Exception {
    String shell = "echo $1 >> \"$0.runs\"; [ -e \"$0.healed\" ] && exec cat; " + failure;
    List<String> parts = List.of(TestMasterKeys.program(folder, shell).split(" "));
    MasterKey key = new KeyCommand(parts, Duration.ofSeconds(timeoutSeconds)).key("a");
    byte[] wrapped = "x".getBytes(StandardCharsets.US_ASCII);
    assertThrows(SecretException.class, () -> key.unwrap(wrapped, CONTEXT));
    List<CompletableFuture<Void>> callers =
        IntStream.range(0, 40)
            .mapToObj(i ->
                CompletableFuture.runAsync(
                    () -> assertThrows(SecretException.class, () -> key.unwrap(wrapped, CONTEXT)),
                    task -> new Thread(task).start()))
            .toList();
    callers.forEach(CompletableFuture::join);
    int runs = TestMasterKeys.runs(folder).size();
    assertTrue(runs < 10, () -> "run " + runs + " times");

    Files.createFile(folder.resolve("kms.healed"));
    Await.until(
        "the key command works again",
        () -> {
          try {
            return Arrays.equals(DATA_KEY, key.unwrap(key.wrap(DATA_KEY, CONTEXT), CONTEXT));
          } catch (SecretException e) { // A busy machine can exceed the timeout.
            return false;
          }
        });
  }

  @ParameterizedTest
  @CsvSource({"kms wrap,absolute path", "/no/such/program,does not exist", "{},chmod +x"})
  void rejectsInvalidProgramPath(String command, String expectedMessage) throws IOException {
    Path file = Files.createFile(folder.resolve("not-executable"));
    assertFalse(Files.isExecutable(file));
    IllegalArgumentException error =
        assertThrows(
            IllegalArgumentException.class,
            () -> KeyCommand.of(command.replace("{}", file.toString())));
    assertTrue(error.getMessage().contains(expectedMessage), error::toString);
  }
}
