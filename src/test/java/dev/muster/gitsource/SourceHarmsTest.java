package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.boot.observe.AddOnScan;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.Refusal;
import dev.muster.config.harm.RefusedHarm;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.gitsource.SourceWriter.CredentialUpdate;
import dev.muster.store.core.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A harmful commit waits until a later one repairs it, or somebody allows its harm. */
class SourceHarmsTest extends CanaryFixture {
  private void assertWaits(String harm, String... items) {
    assertEquals(Phase.FAILED, progress().phase());
    assertEquals(List.of(harm), harms().stream().map(RefusedHarm::harm).toList());
    assertEquals(List.of(items), harms().get(0).items());
    MusterException error = syncError();
    assertEquals(ErrorCode.HARMFUL_CHANGE, error.code());
    assertEquals(harms(), Refusal.harmsOf(error));
    assertTrue(error.detail().contains("source sync --allow " + harm), error::detail);
  }

  private void assertSynced() {
    assertEquals(Phase.SYNCED, progress().phase(), progress().status()::toString);
  }

  private Set<Harm> allowedIn(String item) {
    var history = store.local().tree().find(Releases.path(NS, item)).children();
    return Releases.publication(history.get(history.lastKey())).allowed();
  }

  @Test
  void anEmptiedFileWaitsUntilItIsRepairedButANewEmptyOneDoesNot() {
    addWebhook();
    follow("cart.yml", "a: 1", "pay.yml", "a: 1");
    push("new.yml", "");
    assertSynced();
    push("cart.yml", " \n");
    assertWaits("empty", "cart.yml");
    assertEquals(List.of("SOURCE_FAILING shop"), AddOnScan.alerting(store));
    assertIdle();
    assertEquals(1, eventsQueued());

    push("pay.yml", "a: 2");
    assertEquals("a: 2", content("pay.yml"));
    assertEquals("a: 1", content("cart.yml"));
    push("cart.yml", "a: 3");
    assertSynced();
    assertEquals(Set.of(), allowedIn("cart.yml"));
  }

  @Test
  void anAllowanceSurvivesItsLeaderAndIsRecorded() {
    follow("cart.yml", "a: 1");
    push("cart.yml", "");
    requestAllowing("empty", null, false);
    sources.trigger(NS, false).join();
    leader = elect(Runnable::run);
    tick();
    assertSynced();
    assertEquals("", content("cart.yml"));
    assertEquals(Set.of(Harm.EMPTY), allowedIn("cart.yml"));
    var audit = store.local().tree().children(Path.of("/muster/audit/outbox")).values();
    assertEquals(
        1,
        audit.stream()
            .filter(at -> (at.attributes() + at.data().utf8()).contains("empty"))
            .count());

    push("cart.yml", "a: 2");
    push("cart.yml", "# none");
    assertWaits("empty", "cart.yml");
  }

  @Test
  void anAllowanceDoesNotCoverALaterCommit() {
    follow("cart.yml", "a: 1", "pay.yml", "a: 1", "till.yml", "a: 1");
    push("cart.yml", "");
    requestAllowing("empty", null, false);
    repository.commit("Later", "pay.yml", "");
    tick();
    assertEquals("", content("cart.yml"));
    assertWaits("empty", "pay.yml");

    requestAllowing("empty", null, false);
    repository.commit("Joins it", "pay.yml", "\n", "till.yml", "");
    tick();
    assertWaits("empty", "pay.yml", "till.yml");
  }

  @Test
  void anAllowanceForANamedCommitCoversOnlyItsPush() {
    follow("cart.yml", "a: 1", "pay.yml", "a: 1", "till.yml", "a: 1");
    String first = push("cart.yml", "");
    String second = push("pay.yml", "");
    push("pay.yml", "\n", "till.yml", "");
    requestAllowing("empty", first, false);
    requestAllowing("empty", second, false);
    tick();
    assertEquals("", content("cart.yml"));
    assertWaits("empty", "pay.yml", "till.yml");
  }

  @Test
  void aCommitThatMovesTheFilesWaitsButARevertOfANewFileDoesNot() {
    follow("README.md", "Hi", "cart.yml", "a: 1");
    startProcess("cart");
    push("cart.properties", "a=2");
    push("cart.properties", null);
    assertSynced();

    push("cart.yml", null, "settings/cart.yml", "a: 1");
    assertWaits("drop", "cart.yml");
    allow("drop");
    assertSynced();
  }

  @Test
  void eachHarmMustBeAllowed() {
    follow("cart.yml", "muster.include: lib/db.yml", "lib/db.yml", "a: 1", "note.txt", "1");
    startProcess("cart");
    push("lib/db.yml", null, "note.txt", "");
    assertEquals("break,empty", syncError().member("allow"));
    allow("empty");
    assertWaits("break", "lib/db.yml");
    assertEquals(List.of("cart"), harms().get(0).applications());
    assertEquals("break,empty", syncError().member("allow"));
    allow("break");
    assertSynced();
    assertEquals(Set.of(Harm.BREAK, Harm.EMPTY), allowedIn("note.txt"));
  }

  @Test
  void anAllowanceLastsThroughAFreezeAndACanary() {
    followWithCanary("", "cart.yml", "a: 1");
    setRule(0, new ChangeRule.Freeze(0, Long.MAX_VALUE / 4, "sale"));
    push("cart.yml", "");
    allow("empty");
    assertEquals(Phase.BLOCKED, progress().phase());
    assertEquals(
        Set.of(Harm.EMPTY), ChangeRequest.find(store.local(), NS, 1).publication().allowed());
    setRule(0);
    poll();
    assertEquals(Phase.ROLLING_OUT, progress().phase());

    abort();
    requestAllowing("", null, true);
    tick();
    promote();
    assertEquals("", content("cart.yml"));
  }

  @Test
  void aRequestThatHasBecomeHarmfulCanBeAllowed() {
    follow("cart.yml", "a: 1", "lib/db.yml", "a: 1");
    setRule(0, new ChangeRule.Freeze(0, Long.MAX_VALUE / 4, "sale"));
    push("lib/db.yml", null);
    setRule(0);
    edit("cart.yml", "muster.include: lib/db.yml");
    startProcess("cart");
    poll();
    assertWaits("break", "lib/db.yml");
    allow("break");
    assertSynced();
    assertNull(content("lib/db.yml"));
  }

  @Test
  void aFirstSyncKeepsWaitingForItsDeletionsAfterLaterCommits() {
    edit("a.txt", "1");
    edit("b.txt", "1");
    edit("c.txt", "1");
    follow("cart.yml", "a: 1");
    assertWaits("delete", "a.txt", "b.txt", "c.txt");
    push("a.txt", "1");
    assertWaits("delete", "b.txt", "c.txt");
    done(new DirectChanges(store).delete(NS, "b.txt", Publication.ANONYMOUS, NONE));
    poll();
    assertWaits("delete", "c.txt");
    assertNull(content("cart.yml"));

    allow("delete");
    assertSynced();
    assertNull(content("c.txt"));
  }

  @Test
  void aLaterCommitMayDeleteSomeFilesButNotAll() {
    follow("a.txt", "1", "b.txt", "1", "c.txt", "1");
    push("a.txt", null);
    assertSynced();
    push("b.txt", null, "c.txt", null, "moved/b.txt", "1", "moved/c.txt", "1");
    assertWaits("delete", "b.txt", "c.txt");
    allow("delete");
    assertSynced();
  }

  @ParameterizedTest
  @ValueSource(strings = {"url", "ref", "folder", "into"})
  void aSyncAfterAChangeOfTheLocationIsAFirstSync(String field) {
    follow("a.txt", "1", "b.txt", "1", "sub/a.txt", "1", "sub/b.txt", "1", "sub/sub/a.txt", "1");
    repository.git("checkout", "-b", "other");
    repository.commit("Drop", "b.txt", null);
    repository.git("checkout", "main");
    edit("new/b.txt", "1");
    edit("new/c.txt", "1");
    String url = daemon.url(newRepository("a.txt", "1").name());
    Map<String, String> changed =
        Map.of(
            field, Map.of("url", url, "ref", "other", "folder", "sub", "into", "new").get(field));
    assertEquals(
        ErrorCode.HARMFUL_CHANGE,
        assertThrows(MusterException.class, () -> admit(changed, "")).code());

    // The repository may be down when the settings are stored, and at their first sync.
    Map<String, String> unreachable = new HashMap<>(changed);
    unreachable.put("pin", "1".repeat(40));
    followWith(unreachable);
    followWith(changed);
    assertEquals("delete", syncError().member("allow"));
    followWith(Map.of());
    assertEquals("1", content("b.txt"));
    assertEquals("1", content("sub/b.txt"));
  }

  @Test
  void otherSettingsLeaveDeletionsOrdinary() {
    follow("a.txt", "1", "b.txt", "1");
    repository.commit("Drop", "b.txt", null);
    Map<String, ?> slower = Map.of("intervalSeconds", 60);
    assertFalse(SourceDryRun.needsAdmission(store.local(), NS, settings(slower), Set.of()));
    followWith(slower);
    assertSynced();
    assertNull(content("b.txt"));
  }

  @Test
  void theAllowanceOfAPutCoversOnlyTheCommitThatItHasPlanned() {
    edit("a.txt", "1");
    edit("b.txt", "1");
    repository.commit("First", "b.txt", "1");
    connect(admit(Map.of(), "delete"), "b.txt", null, "c.txt", "1");
    assertWaits("delete", "a.txt", "b.txt");
    connect(admit(Map.of(), "delete"));
    assertSynced();
    assertNull(content("a.txt"));
  }

  private Allowance admit(Map<String, ?> fields, String harms) {
    return dryRuns()
        .admit(store.local(), NS, settings(fields), CredentialUpdate.NONE, Harm.parse(harms));
  }

  /** Stores the source, and commits some files before its sync. */
  private void connect(Allowance allowance, String... files) {
    sources.put(NS, settings(Map.of()), CredentialUpdate.NONE, allowance).join();
    repository.commit("In between", files);
    tick();
  }

  @Test
  void aTeamLearnsOnlyOfItsOwnItemsAndApplications() {
    follow(
        "cart.yml",
        "a: 1",
        "pay.yml",
        "muster.include: lib/db.yml",
        "lib/db.yml",
        "a: 1",
        "pay.txt",
        "1");
    push("cart.yml", "", "pay.txt", "", "lib/db.yml", null);
    Disclosure team = readerOf(name -> !name.startsWith("pay"));
    var error = assertThrows(MusterException.class, () -> progress().requireNoFailure(team));
    assertEquals(
        List.of(List.of("lib/db.yml"), List.of("cart.yml")),
        Refusal.harmsOf(error).stream().map(RefusedHarm::items).toList());
    String shown =
        error.detail() + error.members() + team.failure(progress()) + team.harms(progress());
    assertFalse(shown.contains("pay"), shown);
    assertEquals(List.of(), readerOf(name -> false).harms(progress()));
  }
}
