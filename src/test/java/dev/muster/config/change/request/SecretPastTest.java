package dev.muster.config.change.request;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.Rename;
import dev.muster.config.change.SecretPast;
import dev.muster.config.harm.Harm;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Past;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.history.Renaming;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.secret.EncryptionTask;
import dev.muster.config.secret.Encryptor;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.error.ErrorCode;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that an item's past is encrypted when the item becomes a secret. */
class SecretPastTest extends ChangeRequestFixture {
  private static final String PASSWORD = "hunter2";
  private static final MetadataChange SECRET = new MetadataChange(null, null, null, true);
  private static final RolloutPlan CANARY =
      RolloutPlan.of(RolloutSteps.parse("5:10m,100"), Selector.all(), 0);

  private final MasterKeys keys = TestMasterKeys.of("a");
  private final Secrets secrets = new Secrets(keys);
  private final DirectChanges writer = new DirectChanges(store, secrets);
  private final Encryptor encryptor = encryptor(keys);

  private Encryptor encryptor(MasterKeys own) {
    return new Encryptor(interleaving, own, List.of(new SecretPast(new Secrets(own))));
  }

  private void makeSecret(String item) {
    assertInstanceOf(
        WriteResult.Written.class, writer.put("n", item, content("new"), SECRET, ANN, NONE).join());
  }

  private List<Path> plainCopies() {
    List<Path> found = new ArrayList<>();
    search(Path.ROOT, store.local().tree().root(), found);
    return found;
  }

  private static void search(Path path, Node node, List<Path> found) {
    if ((new String(node.data().array(), ISO_8859_1) + node.attributes()).contains(PASSWORD)) {
      found.add(path);
    }
    node.children().forEach((name, child) -> search(path.child(name), child, found));
  }

  private Release release(String item, long number) {
    return Releases.find(store.local(), "n", item, number);
  }

  private String decrypt(String item, Content content) {
    assertTrue(content.isEncrypted());
    return secrets.decrypt(store.local(), "n", item, content.data()).utf8();
  }

  @Test
  void encryptsReleasesAndKeepsEverythingElseAboutThem() {
    for (int i = 1; i <= 40; i++) {
      put(configs, "a/db", PASSWORD + i).join();
    }
    configs.delete("n", "a/db", ANN, NONE).join();
    Release before = release("a/db", 7);
    makeSecret("a/db");
    assertEquals(40, plainCopies().size());

    assertTrue(encryptor.catchUp());

    assertEquals(List.of(), plainCopies());
    Release after = release("a/db", 7);
    assertEquals(PASSWORD + 7, decrypt("a/db", after.itemContent()));
    assertEquals(
        List.of(before.revision(), before.millis(), before.publication(), before.contentType()),
        List.of(after.revision(), after.millis(), after.publication(), after.contentType()));
    assertTrue(release("a/db", 41).isDeletion());

    writer.rollback("n", "a/db", 7, ANN, NONE).join();
    assertEquals(PASSWORD + 7, decrypt("a/db", release("a/db", 43).itemContent()));
  }

  @Test
  void leavesPlainItemsAloneAndWritesNothingTwice() {
    put(configs, "plain", PASSWORD).join();
    createRequest(proposal("plain", PASSWORD + "!"));
    put(configs, "db", "old").join();
    makeSecret("db");
    List<Path> plain = plainCopies();

    assertTrue(encryptor.catchUp());
    long revision = store.local().revision();
    assertTrue(encryptor.catchUp());
    assertTrue(encryptor(keys).catchUp());

    assertEquals(plain, plainCopies());
    assertEquals(revision, store.local().revision());
  }

  @Test
  void anEncryptedRequestCanStillBeRebasedAndPublished() {
    put(configs, "db", "new").join();
    long number = createRequest(proposal("db", PASSWORD), proposal("other", "plain"));
    makeSecret("db");

    assertTrue(encryptor.catchUp());
    assertEquals(List.of(), plainCopies());

    var withKeys = new ChangeRequests(store, secrets).withInitiator(allowing(Harm.OVERWRITE));
    withKeys.rebase("n", number, actor("ann")).join();
    assertInstanceOf(
        WriteResult.RequestUpdated.class, withKeys.publish("n", number, actor("ann"), null).join());
    assertEquals(PASSWORD, decrypt("db", release("db", 3).itemContent()));
    assertEquals("plain", read("other"));
  }

  @Test
  void removesTheDiffOfAnAbortedCanaryButNotThoseOfOtherItems() {
    put(configs, "db", "old").join();
    put(configs, "other", "old").join();
    long number =
        createRequest(
            new Proposal("db", content(PASSWORD), MetadataChange.NONE, null, CANARY),
            new Proposal("other", content("tried"), MetadataChange.NONE, null, CANARY));
    publish(number);
    rollouts.abort("n", "db", ANN, NONE).join();
    makeSecret("db");
    assertEquals(2, plainCopies().size(), "the request and the record of the abort");

    assertTrue(encryptor.catchUp());

    assertEquals(List.of(), plainCopies());
    ChangeRecord abort =
        ChangeRecord.newestFirst(store.local(), "n").map(ChangeRecord::read).findFirst().get();
    assertTrue(abort.diff("other").unified().contains("+tried"));
  }

  @Test
  void removesTheClientsMessagesFromTheReasonOfAHalt() {
    put(configs, "db", "old").join();
    Reason why =
        ReasonKind.CLIENT_MESSAGE
            .of("cart-1", "cart-1", "Cannot parse " + PASSWORD)
            .and(ReasonKind.START_REPORT.of("db", PASSWORD));
    var canary =
        new ChangeRecord.Canary(
            ChangeRecord.End.PROMOTED, 1, null, why.text(), why.evidence(), List.of(), null);
    var record = new ChangeRecord(Origin.DIRECT, ANN, 0, List.of("db"), canary);
    store.submit(new Command.Transact(List.of(), record.put(store.local(), "n"))).join();
    makeSecret("db");

    assertTrue(encryptor.catchUp());

    assertEquals(List.of(), plainCopies());
    Node stored = ChangeRecord.newestFirst(store.local(), "n").findFirst().get();
    assertEquals("cart-1 rejected it.", ChangeRecord.read(stored).canary().reason());
  }

  @Test
  void encryptsAReleaseThatIsLargerThanASecretMayBe() {
    String large = PASSWORD.repeat(100_000);
    put(configs, "db", large).join();
    makeSecret("db");

    assertTrue(encryptor.catchUp());

    assertEquals(large, decrypt("db", release("db", 1).itemContent()));
  }

  @Test
  void doesNotBringBackAReleaseThatIsPurgedMeanwhile() {
    put(configs, "db", PASSWORD).join();
    makeSecret("db");
    concurrentWrites.add(() -> writer.purgeHistory("n", "db", NONE).join());

    assertTrue(encryptor.catchUp());

    assertEquals(1, Releases.newestFirst(store.local(), "n", "db").count());
  }

  @Test
  void aNodeWithAnotherKeyHidesThePastAndReportsThatItIsNotEncrypted() {
    put(configs, "db", PASSWORD).join();
    makeSecret("db");

    assertFalse(encryptor(TestMasterKeys.of("b")).catchUp());

    Path copy = plainCopies().get(0);
    assertTrue(SecretPast.contains(store.local(), copy, store.local().tree().find(copy)));
  }

  @Test
  void aDeletedSecretIsRestoredAsASecretFromAPlainRelease() {
    put(configs, "db", PASSWORD).join();
    makeSecret("db");
    writer.delete("n", "db", ANN, NONE).join();

    writer.rollback("n", "db", 1, ANN, NONE).join();

    assertEquals(PASSWORD, decrypt("db", release("db", 4).itemContent()));
  }

  @Test
  void theLeaderEncryptsWhatItFindsAndWhatComesLater() {
    var task = new JobRunner(store, Runnable::run, leader -> new EncryptionTask(leader, encryptor));
    put(configs, "first", PASSWORD).join();
    makeSecret("first");

    task.begin(new LeaderTerm(0));
    task.tick(0);
    assertEquals(List.of(), plainCopies());

    put(configs, "second", PASSWORD).join();
    task.tick(1_000);
    makeSecret("second");
    task.tick(2_000);
    assertEquals(List.of(), plainCopies());
  }

  @Test
  void followsARenameButSparesTheNextItemOfTheOldName() {
    put(configs, "old", PASSWORD).join();
    publish(requestRename("old", "db"));
    put(configs, "old", "another item").join();
    makeSecret("db");

    assertTrue(encryptor.catchUp());

    assertEquals(List.of(), plainCopies());
    assertEquals(PASSWORD, decrypt("old", release("old", 1).itemContent()));
    assertEquals("another item", release("old", 3).content().utf8());
  }

  @ParameterizedTest
  @CsvSource({"old, new", "new, old"})
  void anOldNameThatIsRestoredByHandLeavesNoCopy(String kept, String deleted) {
    put(configs, "old", PASSWORD).join();
    publish(requestRename("old", "new"));
    put(configs, "old", PASSWORD).join();

    WriteResult early = writer.put("n", kept, content("rotated"), SECRET, ANN, NONE).join();
    assertEquals(
        ErrorCode.INAPPLICABLE_CHANGE, assertInstanceOf(WriteResult.Rejected.class, early).code());
    configs.delete("n", deleted, ANN, NONE).join();
    makeSecret(kept);

    assertAllCopiesHidden();
    assertTrue(encryptor.catchUp());
    assertEquals(List.of(), plainCopies());
  }

  @Test
  void aNewSecretUnderTheOldNameLeavesTheRenamedItemPlain() {
    put(configs, "old", "harmless").join();
    publish(requestRename("old", "new"));
    makeSecret("old");

    assertTrue(encryptor.catchUp());

    assertFalse(Past.isSecret(store.local(), "n", "new", release("new", 2).revision()));
    assertEquals("harmless", release("new", 2).content().utf8());
  }

  @Test
  void everyFormerNameIsHiddenBeforeItIsEncrypted() {
    put(configs, "a", PASSWORD).join();
    publish(requestRename("a", "b"));
    publish(requestRename("b", "c"));
    put(configs, "a", "another item").join();
    requestRename("c", "d");
    makeSecret("c");

    assertAllCopiesHidden();
    assertFalse(Past.isSecret(store.local(), "n", "a", release("a", 3).revision()));
  }

  private void assertAllCopiesHidden() {
    assertFalse(plainCopies().isEmpty());
    for (Path copy : plainCopies()) {
      Node node = store.local().tree().find(copy);
      assertTrue(SecretPast.contains(store.local(), copy, node), copy::toString);
    }
  }

  @Test
  void encryptsTheCopyInAnOpenRename() {
    put(configs, "db", PASSWORD).join();
    requestRename("db", "next");
    makeSecret("db");

    assertTrue(encryptor.catchUp());

    assertEquals(List.of(), plainCopies());
  }

  private long requestRename(String from, String to) {
    var renaming = new Renaming(from, to);
    var changeSet =
        new ChangeSet("n", Rename.changes(store.local(), "n", renaming), ANN)
            .withOrigin(Origin.DIRECT.withRenaming(renaming));
    var route = new ChangePipeline.Route(ChangePipeline.ReviewMode.ALWAYS, null, "ann", 0);
    return new ChangePipeline(requests)
        .prepare(store.local(), changeSet, route)
        .run()
        .join()
        .request();
  }
}
