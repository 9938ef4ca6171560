package dev.muster.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.config.change.SchemaWriter;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.schema.Schemas;
import dev.muster.config.transfer.BundleChanges;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class SettingsRestoreTest {
  private static final String RULE_CHANGES =
      "approvals: 1 -> 0; freezes: ['sale' from 1970-01-01T00:00:01Z until 1970-01-01T00:00:02Z] -> []";

  private final LocalStore store = new LocalStore(() -> 1_000_000, Runnable::run);
  private State saved;

  @BeforeEach
  void requireApprovalAfterTheBackup() {
    new Namespaces(store).put("n", "", new Precondition.Absent()).join();
    saved = configure(Map.of("description", "old"));
    configure(Map.of("description", "new", "approvals", "1", "freeze.a", "1000 2000 sale"));
  }

  @Test
  void reviewedRestoreKeepsApprovalsAndFreezes() {
    ChangeRule rule = ChangeRule.of(store.local(), "n");
    var restore = new SettingsRestore(store, "n", true, Publication.ANONYMOUS);

    assertEquals(
        List.of("Changes the namespace's settings (description: new -> old)."), run(restore));
    assertEquals(rule, ChangeRule.of(store.local(), "n"));
    assertEquals(List.of(), run(restore));
    assertEquals(
        List.of(
            "A restore with a review or a canary keeps the current approvals and freezes. Not restored ("
                + RULE_CHANGES
                + ")."),
        restore.warnings(store.local(), saved));
  }

  @Test
  void directRestoreRestoresAllSettings() {
    var restore = new SettingsRestore(store, "n", false, Publication.ANONYMOUS);

    assertEquals(List.of(), restore.warnings(store.local(), saved));
    assertEquals(
        List.of(
            "Changes the namespace's settings (description: new -> old; " + RULE_CHANGES + ")."),
        run(restore));
    assertEquals(new ChangeRule(0, List.of(), false), ChangeRule.of(store.local(), "n"));
  }

  @Test
  void aRestoredSchemaEnforcesFormatsOnlyIfTheSavedOneDid() {
    var schemas = new SchemaWriter(store);
    Bytes json = Bytes.utf8("{\"format\": \"ipv4\"}");
    schemas.copy("n", "a", Schemas.Scope.ITEM, json, false, new Precondition.None()).join();
    saved = store.local();
    schemas.delete("n", "a", new Precondition.None()).join();
    schemas.put("n", "a", Schemas.Scope.ITEM, json, false, new Precondition.None()).join();
    var restore = new SettingsRestore(store, "n", false, Publication.ANONYMOUS);

    assertEquals(List.of("Restores the schema of 'a'."), run(restore));
    assertFalse(Objects.requireNonNull(Schemas.find(store.local(), "n", "a")).enforcesFormats());
    assertEquals(List.of(), run(restore));
  }

  @Test
  void shorterRetentionInTheBackupTrimsNoHistory() {
    saved = configure(Map.of("history.releases-max", "2", "history.days", "1"));
    configure(Map.of("history.deleted-days", "90"));
    publish(30);
    var restore = new SettingsRestore(store, "n", false, Publication.ANONYMOUS);

    assertEquals(List.of(), run(restore));
    publish(1); // A write applies the retention.

    assertEquals(31, store.local().tree().children(Releases.path("n", "a")).size());
    assertEquals(new Retention(100, 0, 90), retention());
    assertEquals(
        List.of(
            "A restore never shortens the retention of history. Not restored (history.days: unset"
                + " -> 1; history.deleted-days: 90 -> unset; history.releases-max: unset -> 2)."),
        restore.warnings(store.local(), saved));
  }

  @Test
  void longerRetentionInTheBackupIsRestored() {
    saved = configure(Map.of("history.releases-max", "500"));
    configure(Map.of("history.days", "7", "history.deleted-days", "1"));
    var restore = new SettingsRestore(store, "n", false, Publication.ANONYMOUS);

    assertEquals(List.of(), restore.warnings(store.local(), saved));
    assertEquals(1, run(restore).size());
    assertEquals(new Retention(500, 0, 30), retention());
  }

  @Test
  void deletedNamespaceGetsTheRetentionOfTheBackup() {
    saved = configure(Map.of("history.releases-max", "2"));
    new Namespaces(store).delete("n", true, new Precondition.None()).join();
    var steps =
        new SettingsRestore(store, "n", false, Publication.ANONYMOUS)
            .plan(store.local(), saved, BundleChanges.Mode.MERGE);

    new Namespaces(store).ensure("n").join();
    steps.forEach(step -> step.write().run());

    assertEquals(new Retention(2, 0, 30), retention());
  }

  private Retention retention() {
    return Retention.of(Objects.requireNonNull(NamespaceNodes.find(store.local(), "n")));
  }

  private void publish(int releases) {
    for (int i = 0; i < releases; i++) {
      List<Change> changes = new ArrayList<>();
      var action = Releases.Action.PUBLISHED;
      Releases.prepare(store.local(), "n", "a", action, 0, changes);
      changes.add(
          Releases.create(
              "n", "a", action, Bytes.EMPTY, TreePMap.empty(), 0, Publication.ANONYMOUS));
      store.submit(new Command.Transact(List.of(), changes)).join();
    }
  }

  private List<String> run(SettingsRestore restore) {
    var steps = restore.plan(store.local(), saved, BundleChanges.Mode.MERGE);
    steps.forEach(step -> step.write().run());
    return steps.stream().map(SettingsRestore.Step::description).toList();
  }

  private State configure(Map<String, String> attributes) {
    var change = new Change.SetAttributes(NamespaceNodes.path("n"), Change.attributes(attributes));
    store.submit(new Command.Transact(List.of(), List.of(change))).join();
    return store.local();
  }
}
