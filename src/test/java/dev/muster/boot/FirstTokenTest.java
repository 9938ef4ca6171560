package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.role.Administrators;
import dev.muster.access.token.Tokens;
import dev.muster.audit.AuditLog;
import dev.muster.audit.AuditedOperation;
import dev.muster.cluster.Await;
import dev.muster.error.MusterException;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteQueues;
import io.quarkus.runtime.StartupEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirstTokenTest {
  private static final String TOKEN = "muster_admin_" + "a".repeat(40);
  private static final String OTHER = "muster_admin_" + "b".repeat(40);

  private final LocalStore store = new LocalStore();
  private final Tokens tokens =
      new Tokens(
          store,
          new OptimisticWriter(store, new WriteQueues()),
          () -> 0,
          Administrators.EVERY_CALLER);
  @TempDir Path folder;
  private AuditLog auditLog;

  @BeforeEach
  void open() throws IOException {
    AuditLog.Retention retention = new AuditLog.Retention(Duration.ofDays(1), 1 << 24);
    auditLog = AuditLog.open(folder.resolve("audit"), "n1", retention, System::currentTimeMillis);
  }

  @AfterEach
  void close() {
    auditLog.close();
    store.close();
  }

  @Test
  void readsTheTokenFromAFileWithoutSavingIt() throws IOException {
    start("muster.access.first-token-file=" + Files.writeString(folder.resolve("t"), TOKEN + "\n"));
    assertEquals(List.of("admin"), tokens.authenticate(TOKEN).roles());
    assertFalse(Files.exists(folder.resolve("data")));
  }

  @Test
  void changingTheSettingHasNoEffect() throws IOException {
    start("muster.access.first-token=" + TOKEN);
    start("muster.access.first-token=" + OTHER);
    assertEquals("admin", tokens.authenticate(TOKEN).name());
    assertThrows(MusterException.class, () -> tokens.authenticate(OTHER));
  }

  @Test
  void revokedTokenStaysRevoked() throws IOException {
    start("muster.access.first-token=" + TOKEN);
    tokens
        .delete(
            "admin",
            new Precondition.None(),
            new AuditedOperation("test", "access", "", "", "", Map.of()))
        .join();
    start("muster.access.first-token=" + TOKEN);
    assertThrows(MusterException.class, () -> tokens.authenticate(TOKEN));
  }

  @ParameterizedTest
  @CsvSource({
    "muster.access.first-token=hunter2, openssl rand",
    "muster.access.first-token=muster_admin_hunter2, openssl rand",
    "muster.access.first-token-file=pom.xml, openssl rand",
    "muster.access.first-token-file=missing, NoSuchFile",
    "muster.access.first-token=hunter2 muster.access.first-token-file=t, only one"
  })
  void rejectsInvalidSettingsWithoutQuotingThem(String settings, String hint) {
    String message = assertThrows(CannotStartException.class, () -> start(settings)).getMessage();
    assertTrue(message.contains(hint), message);
    assertFalse(message.contains("hunter2"), message);
  }

  @Test
  void isDoneOnlyOnceTheGeneratedTokenIsInItsFileAndWorks() throws IOException {
    store.stall();
    FirstToken first = begin("data", AuthenticationMode.TOKENS);
    store.failStalled(UnavailableException.Outcome.NOT_DONE);
    assertFalse(first.isDone());
    assertFalse(Files.exists(tokenFile("data")));

    store.resume();
    Await.until("the proposal is repeated", first::isDone);
    assertEquals("admin", tokens.authenticate(Files.readString(tokenFile("data")).strip()).name());
  }

  @Test
  void nodesThatLoseAreDoneWithoutAFile() throws IOException {
    store.stall();
    FirstToken winner = begin("n1", AuthenticationMode.TOKENS);
    FirstToken loser = begin("n2", AuthenticationMode.TOKENS);
    store.resume();
    Await.until("both nodes are done", () -> winner.isDone() && loser.isDone());
    assertTrue(Files.exists(tokenFile("n1")));
    assertFalse(Files.exists(tokenFile("n2")));
  }

  @Test
  void restartIsDoneWithTheFileAndAfterItsDeletion() throws IOException {
    Await.until("the first start is done", begin("data", AuthenticationMode.TOKENS)::isDone);
    Await.until("a restart is done", begin("data", AuthenticationMode.TOKENS)::isDone);
    Files.delete(tokenFile("data"));
    Await.until("a restart is done", begin("data", AuthenticationMode.TOKENS)::isDone);
    assertFalse(Files.exists(tokenFile("data")));
  }

  @Test
  void isNotDoneWhileTheFileCannotGetItsName() throws IOException {
    store.stall();
    FirstToken first = begin("data", AuthenticationMode.TOKENS);
    Path obstacle = Files.createDirectory(tokenFile("data"));
    store.resume();
    assertFalse(first.isDone());

    Files.delete(obstacle);
    Await.until("the file is renamed", first::isDone);
    assertEquals("admin", tokens.authenticate(Files.readString(tokenFile("data")).strip()).name());
  }

  @Test
  void nodeWithNothingToProposeIsDoneWithoutAQuorum() throws IOException {
    store.stall();
    assertTrue(begin("open", AuthenticationMode.THIS_MACHINE).isDone());
    Files.createDirectory(folder.resolve("emptied"));
    Files.writeString(tokenFile("emptied"), "");
    assertTrue(begin("emptied", AuthenticationMode.TOKENS).isDone());
  }

  private FirstToken begin(String data, AuthenticationMode mode) throws IOException {
    MusterConfig config = TestConfig.of("muster.data.dir=" + folder.resolve(data)).muster();
    FirstToken first = new FirstToken(tokens, auditLog, config);
    first.start(new StartupEvent(), mode);
    return first;
  }

  private Path tokenFile(String data) {
    return folder.resolve(data).resolve("admin-token");
  }

  /** Starts a node, and checks that the cluster has a first token afterwards. */
  private void start(String settings) throws IOException {
    MusterConfig config =
        TestConfig.of(settings + " muster.data.dir=" + folder.resolve("data")).muster();
    FirstToken first = new FirstToken(tokens, auditLog, config);
    first.start(new StartupEvent(), AuthenticationMode.TOKENS);
    Await.until("the node is done with its token", first::isDone);
    assertFalse(tokens.createFirst(tokens.generateSecret("late"), () -> {}).join());
  }
}
