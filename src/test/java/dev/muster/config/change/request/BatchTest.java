package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.application.process.RunningProcesses;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.history.Filling;
import dev.muster.config.namespace.Namespaces;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which files of a large change share a transaction, and in which order the others go. */
class BatchTest extends PipelineFixture {
  private static final String INCLUDES_DB = "muster.include: shared/db.yaml\n";

  /** Returns some files and 300 more with a prefix, which need two transactions. */
  private static Map<String, String> large(String prefix, Map<String, String> files) {
    Map<String, String> all = new TreeMap<>(files);
    for (int i = 0; i < 300; i++) {
      all.put(prefix + i + "n".repeat(2_000) + ".yaml", "k" + i + ": 1");
    }
    return all;
  }

  private Map<String, Long> mirror(Map<String, String> files) {
    Submission.Outcome outcome = prepare(files, DIRECT).run().join();
    assertNull(outcome.rejection());
    assertEquals(files, contents());
    return outcome.published();
  }

  private void run(String application, String... profiles) {
    RunningProcesses.start(store, List.of(ClientSpec.of("n", application, List.of(profiles))));
  }

  private static void assertTogether(Map<String, Long> published, String... items) {
    assertNotEquals(1, published.values().stream().distinct().count());
    assertEquals(1, List.of(items).stream().map(published::get).distinct().count());
  }

  private void stopAfterOneBatch(Map<String, String> files) {
    Submission submission = prepare(files, DIRECT);
    concurrentWrites.add(() -> {});
    concurrentWrites.add(() -> {
      throw new IllegalStateException("the server stopped");
    });
    assertThrows(CompletionException.class, () -> submission.run().join());
  }

  private boolean isFilling() {
    return Filling.isMarked(store.local(), "n");
  }

  @Test
  @Tag("extended")
  void aProcessGetsItsFilesInOneTransactionAmongSixThousandOthers() {
    mirror(Map.of("app.yaml", INCLUDES_DB + "user: old", "shared/db.yaml", "password: old"));
    run("app");
    Map<String, String> files =
        new TreeMap<>(
            Map.of("app.yaml", INCLUDES_DB + "user: new", "shared/db.yaml", "password: new"));
    for (int i = 0; i < 6_000; i++) {
      files.put("other/" + "n".repeat(20) + i + ".txt", "x");
    }

    assertTogether(mirror(files), "app.yaml", "shared/db.yaml");
  }

  @Test
  void aProcessGetsANewIncludeAndLosesTheOldOneAtOnce() {
    mirror(Map.of("cart.yaml", "muster.include: a.yaml?", "a.yaml", "db: 1"));
    run("cart");

    var files = large("m", Map.of("cart.yaml", "muster.include: z.yaml?", "z.yaml", "db: 1"));

    assertTogether(mirror(files), "a.yaml", "cart.yaml", "z.yaml");
  }

  @Test
  void aNewFileOfAProfileWaitsForTheChangeThatTurnsTheProfileOff() {
    mirror(Map.of("web.yaml", "spring.profiles.active: eu"));
    run("web");

    var files = large("m", Map.of("web.yaml", "a: 1", "application-eu.yaml", "a: 2"));

    assertTogether(mirror(files), "application-eu.yaml", "web.yaml");
  }

  @Test
  void processesThatShareAChangedFileGetTheirFilesTogether() {
    mirror(Map.of("application.yaml", "a: 1"));
    run("cart");
    run("web");

    var files =
        large("m", Map.of("application.yaml", "a: 2", "cart.yaml", "b: 2", "web.yaml", "c: 2"));

    assertTogether(mirror(files), "application.yaml", "cart.yaml", "web.yaml");
  }

  @Test
  void aSyncedFolderAndTheSingleItemsOfAClientAreNotSplit() {
    mirror(Map.of("a.txt", "1", "z.txt", "1", "m15/old.txt", "1"));
    RunningProcesses.readItems(store, "n", "client", Map.of(), "a.txt", "z.txt");
    RunningProcesses.readItems(store, "n", "host", Map.of("muster.folder", "m15/"), "m15/old.txt");
    Map<String, String> files = new TreeMap<>(Map.of("a.txt", "2", "z.txt", "2"));
    files.putAll(large("m15/", Map.of()));

    assertEquals(List.of(ErrorCode.LIMIT_EXCEEDED), codes(prepare(files, DIRECT).blockers()));

    Map<String, Long> published =
        mirror(large("m", Map.of("a.txt", "2", "z.txt", "2", "m15/old.txt", "1")));
    assertTogether(published, "a.txt", "z.txt");
  }

  @Test
  void filesThatAreOnlyNamedLikeAProcessesOwnAreNotRefused() {
    mirror(Map.of("cart.yaml", "a: 1"));
    run("cart", "prod");

    var files = large("cart-", Map.of("cart.yaml", "a: 2", "cart-prod.yaml", "b: 2"));

    assertTogether(mirror(files), "cart.yaml", "cart-prod.yaml");
  }

  @Test
  void aChangeIsRefusedOnlyIfTheFilesOfRunningProcessesExceedATransaction() {
    Map<String, String> files = new TreeMap<>(Map.of("application.yaml", "a: 1"));
    large("shared/", Map.of())
        .forEach((name, text) -> {
          files.put(name, text);
          String includer = files.size() % 2 == 0 ? "cart.yaml" : "pay.yaml";
          files.put(includer, files.getOrDefault(includer, "muster.include:") + "\n- " + name);
        });
    mirror(files);
    run("cart");
    run("pay");
    Map<String, String> changed = new TreeMap<>(files);
    changed.replaceAll((name, text) -> text.replace(": 1", ": 2"));

    Submission refused = prepare(changed, DIRECT);

    assertEquals(List.of(ErrorCode.LIMIT_EXCEEDED), codes(refused.blockers()));
    assertThrows(MusterException.class, refused::run);
    assertEquals(files, contents());

    changed.put("application.yaml", "a: 1"); // Without it, each process has a group of its own.
    mirror(changed);
  }

  @Test
  void withoutReadersAnIncludedFileIsWrittenFirstAndDeletedLast() {
    Map<String, Long> created =
        mirror(
            large(
                "m",
                Map.of(
                    "app.yaml", INCLUDES_DB,
                    "shared/db.yaml", "db: 1",
                    "web.yaml", "muster.include: base.yaml",
                    "base.yaml", "db: 1")));
    assertTrue(created.get("shared/db.yaml") <= created.get("app.yaml"));

    Map<String, Long> deleted = mirror(Map.of("app.yaml", INCLUDES_DB, "shared/db.yaml", "db: 1"));
    assertTrue(deleted.get("web.yaml") <= deleted.get("base.yaml"));
  }

  @Test
  void anEmptyNamespaceIsFillingUntilTheChangeIsComplete() {
    stopAfterOneBatch(large("m", Map.of()));
    assertTrue(isFilling());

    mirror(large("m", Map.of()));
    assertFalse(isFilling());
  }

  @Test
  void aNamespaceWithItemsKeepsServingAfterAnInterruption() {
    mirror(Map.of("cart.yaml", "a: 1"));

    stopAfterOneBatch(large("m", Map.of("cart.yaml", "a: 1")));

    assertFalse(isFilling());
  }

  @Test
  void fillingEndsWithAnImportThatChangesNothingWithARequestOrWithTheNamespace() {
    var namespaces = new Namespaces(store);
    List<Runnable> endings =
        List.of(
            () -> mirror(Map.of()),
            () -> {
              long request = prepare(Map.of("a.yaml", "a: 1"), REVIEWED).run().join().request();
              assertTrue(isFilling());
              publish(request);
            },
            () -> namespaces.delete("n", true, ANY).join());
    for (Runnable ending : endings) {
      namespaces.delete("n", true, ANY).join();
      namespaces.createUnfilled("n", true).join();
      assertTrue(isFilling());
      ending.run();
      assertFalse(isFilling());
    }
  }
}
