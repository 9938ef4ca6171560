package dev.muster.service.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.identity.Identity.Kind;
import dev.muster.access.token.Tokens;
import dev.muster.certificate.Validity;
import dev.muster.config.application.process.ManualProcesses;
import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.application.process.ProcessMark;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.Reading;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.LocalStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AccessProblemsTest {
  private static final long DAY = Duration.ofDays(1).toMillis();

  private long now = 100 * DAY;
  private final LocalStore store = new LocalStore(() -> now, Runnable::run);
  private final TeamProcesses team = new TeamProcesses(store);
  private final EffectiveConfigs configs = new EffectiveConfigs(new Secrets(MasterKeys.NONE));
  private final AccessProblems scanner = new AccessProblems(configs);
  private Identity process;

  @BeforeEach
  void startAProcess() {
    new Namespaces(store).ensure("shop").join();
    team.createToken("old", now + 20 * DAY);
    team.createToken("new", null);
    process = team.start("till", "old", true);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void anExpiryIsAnnouncedAndStandsUntilAProcessHasAnotherToken() {
    assertEquals(List.of(), problems());
    now += 7 * DAY;
    assertEquals(List.of("TOKEN_EXPIRING old [till]"), problems());
    now += 14 * DAY;
    assertEquals(List.of("APPLICATION_DENIED till [till]", "TOKEN_EXPIRED old [till]"), problems());
    end();
    assertEquals(List.of("APPLICATION_DENIED till [till]"), problems());
    team.start("till", "new", true);
    assertEquals(List.of(), problems());
  }

  @Test
  void aVerdictIsNotKeptBeyondADeadlineOfItsToken() {
    long expiresMillis = now + 20 * DAY;
    now = expiresMillis - AccessProblems.NOTICE_MILLIS - 1;
    assertEquals(List.of(), problems());
    now++;
    assertEquals(List.of("TOKEN_EXPIRING old [till]"), problems());
    now = expiresMillis - 1;
    assertEquals(List.of("TOKEN_EXPIRING old [till]"), problems());
    now++;
    assertEquals(List.of("APPLICATION_DENIED till [till]", "TOKEN_EXPIRED old [till]"), problems());
    now--; // The clock steps back.
    assertEquals(List.of("TOKEN_EXPIRING old [till]"), problems());
  }

  @Test
  void aVerdictIsNotKeptBeyondADeadlineOfItsCertificate() {
    connect(now, 5 * DAY);
    now += DAY;
    assertEquals(List.of(), problems());
    now++;
    assertEquals(List.of("CLIENT_CERTIFICATE_EXPIRING pay [pay]"), problems());
    now += 4 * DAY - 1;
    assertEquals(1, problems().size());
    now++;
    assertEquals(2, problems().size());
  }

  @Test
  void aRevocationAndAContestedNameShowAtOnce() {
    assertEquals(List.of(), problems());
    ProcessMark.CONTENDER.add(store, "shop", process.client(), "laptop");
    assertEquals(List.of("CLIENT_NAME_TAKEN till [till]"), problems());
    team.submit(List.of(new Change.Delete(Tokens.PATH.child("old"))));
    assertEquals(
        List.of("APPLICATION_DENIED till [till]", "CLIENT_NAME_TAKEN till [till]"), problems());
  }

  @Test
  void aScanVisitsOnlyTheApplicationThatHasChanged() {
    for (int i = 0; i < 50; i++) {
      team.start("app" + i, "new", true);
    }
    problems();

    long before = ProcessIndex.visitCount();
    now += 10_000;
    scanner.find(store.local(), now);
    assertEquals(before, ProcessIndex.visitCount());

    team.start("app7", "old", true);
    scanner.find(store.local(), now);
    assertTrue(ProcessIndex.visitCount() - before < 10);
  }

  @Test
  void aRetiredApplicationIsNoProblem() {
    end();
    now += 21 * DAY;
    assertEquals(List.of(), problems());
    team.submit(List.of(new Change.Delete(Tokens.PATH.child("old"))));
    assertEquals(List.of(), problems());
  }

  @Test
  void aLaptopRaisesNoAlertForTheApplication() {
    team.createToken("laptop", now + DAY);
    team.start("till", "laptop", false);
    now += 2 * DAY;
    assertEquals(List.of(), problems());
  }

  @Test
  void aProcessWithoutARecordedCredentialDoesNotPass() {
    var processes = new ManualProcesses(store);
    processes.record(
        "shop", new Identity("a", "pay", "", "rest", process.kind()), Reading.ofItem("a", 1));
    processes.flush();
    assertEquals(List.of("ACCESS_UNKNOWN pay [pay]"), problems());
  }

  @Test
  void aClientCertificateIsListedUntilItsProcessHasANewOne() {
    long issued = now;
    connect(issued, 5 * DAY);
    assertEquals(List.of(), problems());
    now += 2 * DAY;
    assertEquals(List.of("CLIENT_CERTIFICATE_EXPIRING pay [pay]"), problems());
    now += 3 * DAY + 1;
    assertEquals(
        List.of("APPLICATION_DENIED pay [pay]", "CLIENT_CERTIFICATE_EXPIRING pay [pay]"),
        problems());
    connect(now, 5 * DAY);
    assertEquals(List.of(), problems());
    connect(issued, 5 * DAY);
    assertEquals(List.of(), problems(), "an old connection does not undo the renewal");
  }

  @Test
  void aCertificateThatAProgramRenewsIsNotJudgedByItsLastRequest() {
    connect(now, DAY);
    now += 2 * DAY;
    assertEquals(List.of(), problems());
  }

  @Test
  void aFullQuotaOfRecordsIsListedApartFromOtherData() {
    var scans = new ProblemScans(store);
    store.submit(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_MIN)).join();
    team.submit(
        List.of(
            new Change.Put(
                Path.of("/other"), Bytes.utf8("x".repeat(300_000)), Change.attributes(Map.of()))));
    assertEquals(List.of(), scans.next());
    for (int i = 0; i < 256; i++) {
      team.start("app" + i, "new", true);
    }
    assertEquals(List.of("RECORDS_DROPPED"), scans.next());
    store.submit(new Command.SetDataBudget(2 * Limits.DATA_BUDGET_BYTES_MIN)).join();
    assertEquals(List.of(), scans.next());
  }

  private void connect(long issuedMillis, long lifetimeMillis) {
    Instant start = Instant.ofEpochMilli(issuedMillis);
    var validity = new Validity(start, start.plusMillis(lifetimeMillis));
    team.start(
        "pay",
        new dev.muster.access.identity.Identity(
            Kind.CERTIFICATE, "cn:pay", List.of("reader"), List.of(), false, validity),
        true);
  }

  private void end() {
    team.submit(
        List.of(
            new Change.SetAttributes(
                ProcessRecord.path("shop", process), Change.attributes(Map.of("ended", "true")))));
  }

  /** Also checks that a node that has just started finds the same. */
  private List<String> problems() {
    List<Finding> found = scanner.find(store.local(), now);
    assertEquals(new AccessProblems(configs).find(store.local(), now), found);
    return found.stream()
        .map(at -> at.kind() + " " + at.subject() + " " + at.applications())
        .toList();
  }
}
