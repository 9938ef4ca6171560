package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Configs;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.namespace.Namespaces;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Path;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What labels cost, and what happens to one that does not fit. */
class LabelSpaceTest extends LabelFixture {
  private static final int FILES = 300;
  private static final int FILE_BYTES = 900;
  private static final long BUDGET_BYTES = 1_100_000;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tenTagsCostWhatDiffers(boolean eachChangesAFile) {
    assertCost(10, eachChangesAFile);
  }

  @Tag("release")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHundredTagsCostWhatDiffers(boolean eachChangesAFile) {
    assertCost(100, eachChangesAFile);
  }

  /** The repository has 270 KB in one folder. A label with its own items takes over 0.9 MB. */
  private void assertCost(int tags, boolean eachChangesAFile) {
    repository.commit(
        "Add files",
        IntStream.range(0, FILES)
            .boxed()
            .flatMap(file -> Stream.of(name(file), text(file, 0)))
            .toArray(String[]::new));
    followWith(Map.of());
    long withoutLabels = dataBytes();
    repository.git("tag", "v0");
    followWith(ALL);
    tick();
    long withOne = dataBytes();

    for (int tag = 1; tag < tags; tag++) {
      if (eachChangesAFile) {
        repository.git("checkout", "-q", "--detach");
        repository.commit("Change", name(tag), text(tag, 1));
      }
      repository.git("tag", "v" + tag);
    }
    sync();

    for (int tag = 0; tag < tags; tag++) {
      int version = eachChangesAFile && tag >= 5 ? 1 : 0;
      assertEquals(text(5, version), item("v" + tag, name(5)).data().utf8());
    }
    long first = withOne - withoutLabels;
    long further = (dataBytes() - withOne) / (tags - 1);
    assertTrue(first < 400_000, first + " bytes for the first label");
    assertTrue(
        further < (eachChangesAFile ? 7_500 : 3_500), further + " bytes for each further label");
  }

  @Test
  void filesAreFreedWithTheLastLabelThatHasThem() {
    commitTo("a", "on: a");
    followWith(ALL);
    tick();
    Set<String> ofA = objects();
    commitTo("b", "on: first");
    repository.git("tag", "v1", "b");
    sync();
    commitTo("b", "on: second");
    sync();
    assertEquals("on: first", cart("v1"));
    assertEquals(3 * ofA.size(), objects().size());

    repository.git("tag", "-d", "v1");
    repository.git("branch", "-D", "b");
    sync();
    assertEquals(ofA, objects());

    done(new Namespaces(store).delete(NS, true, NONE));
    sync();
    assertNull(store.local().tree().find(NamespaceNodes.labels(NS)));
  }

  @Test
  void aLabelBeyondTheSourcesShareIsNamedAndDisplacesNoOther() {
    write(new Change.SetDataBudget(BUDGET_BYTES));
    commitTo("a", value('a', 150_000));
    followWith(ALL);
    tick();

    commitTo("b", value('b', 150_000));
    repository.git("tag", "v1", "a");
    sync();
    assertRefused("b", "20% of the cluster's capacity");
    assertNull(item("b", "cart.yml"));
    assertEquals(value('a', 150_000), cart("v1"));
    assertIdle();

    repository.git("branch", "-D", "a");
    repository.git("tag", "-d", "v1");
    sync();
    sync();
    assertEquals(value('b', 150_000), cart("b"));
    assertEquals(List.of(), warnings());
  }

  @Test
  void aServedLabelCanReplaceItsFilesButKeepsThemIfItOutgrowsTheShare() {
    write(new Change.SetDataBudget(BUDGET_BYTES));
    commitTo("a", value('a', 150_000));
    followWith(ALL);
    tick();

    commitTo("a", value('b', 150_000));
    sync();
    commitTo("a", value('c', 250_000));
    sync();

    assertRefused("a", "20% of the cluster's capacity");
    assertEquals(value('b', 150_000), cart("a"));
  }

  @Test
  void theLabelsOfAllSourcesShareOneLimit() {
    write(new Change.SetDataBudget(BUDGET_BYTES));
    commitTo("a", value('a', 170_000));
    for (String other : List.of("one", "two")) {
      done(new Namespaces(store).put(other, "", NONE));
      sources.put(other, settings(ALL), SourceWriter.CredentialUpdate.NONE).join();
    }
    sync();

    followWith(ALL);
    tick();

    assertRefused("a", "40% of the cluster's capacity");
  }

  @Test
  void labelsStopBeforeHistoryWouldBeEvicted() {
    write(new Change.SetDataBudget(BUDGET_BYTES));
    write(Change.Create.persistent(Path.of("/other"), Bytes.wrap(new byte[930_000])));
    commitTo("a", value('a', 100_000));
    followWith(ALL);
    tick();
    assertRefused("a", "90% of the cluster's capacity");

    write(Change.Create.persistent(Path.of("/more"), Bytes.wrap(new byte[60_000])));
    repository.git("branch", "b");
    sync();
    assertEquals(Set.of("a"), labels());
    assertTrue(warnings().get(0).contains("'b'"), warnings()::toString);
  }

  @Test
  void labelsCountAgainstTheOwnersQuotaAndLeaveRoomForItsItems() {
    var quota = new NamespaceQuota.Update(null, 100_000L);
    var update = new Namespaces.NamespaceUpdate(null, Retention.Update.NONE, null, quota);
    done(new Namespaces(store).put(NS, update, NONE));
    commitTo("a", value('a', 30_000));
    followWith(ALL);
    tick();
    assertTrue(NamespaceQuota.usedBytes(store.local(), NS) > 30_000);

    commitTo("b", value('b', 30_000));
    repository.commit("Change", "cart.yml", value('m', 20_000));
    sync();

    assertRefused("b", "50% of its namespace's quota");
    assertEquals(value('m', 20_000), content("cart.yml"));
  }

  @Test
  void aCommitThatExceedsOneTransactionIsStored() {
    String large = "x".repeat(900_000);
    commitFiles("a", "1.txt", large + 1, "2.txt", large + 2, "3.txt", large + 3);
    followWith(ALL);
    tick();

    assertEquals(large + 3, item("a", "3.txt").data().utf8());
    assertNull(store.local().tree().find(Configs.path(namespace("a"), "3.txt")));
    assertFalse(progress("a").source().isTriggered());
  }

  private void assertRefused(String label, String limit) {
    assertEquals(Phase.FAILED, progress(label).phase());
    assertEquals(Phase.SYNCED, progress().phase());
    assertEquals(1, warnings().size(), warnings()::toString);
    String warning = warnings().get(0);
    assertTrue(warning.contains("'" + label + "'") && warning.contains(limit), warning);
  }

  private List<String> warnings() {
    return LabelNamespaces.warnings(store.local(), progress().source());
  }

  private Set<String> objects() {
    return Set.copyOf(store.local().tree().find(SharedLabel.objects(NS)).children().keySet());
  }

  private static String name(int file) {
    return "cart/message-" + file + ".txt";
  }

  private static String text(int file, int version) {
    return ("%" + FILE_BYTES + "s").formatted(file + "." + version);
  }

  private static String value(char letter, int length) {
    return "on: " + String.valueOf(letter).repeat(length);
  }
}
