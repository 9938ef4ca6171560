package dev.muster.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.gitsource.git.TestRepository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the scripts that select what the gate lints, and which extended stages a change needs. */
class ChangedPathsTest {
  private TestRepository repository;

  @BeforeEach
  void release(@TempDir Path root) throws IOException {
    repository = new TestRepository(root, "project");
    String script = Files.readString(Path.of(".ci/changed-paths"));
    String release =
        repository.commit(
            "Release", ".ci/changed-paths", script, ".gitignore", "released-commit", "old", "1");
    write(".ci/released-commit", release);
    repository.commit("Landed", "landed", "1");
  }

  @Test
  void aBranchIsComparedWithItsMergeBase() throws Exception {
    repository.git("update-ref", "refs/remotes/origin/main", repository.commit("Later", "b", "1"));
    repository.git("reset", "--hard", "HEAD~");
    repository.commit("Own", "committed", "1", "old", null);
    write("untracked", "1");

    assertEquals(Optional.of(List.of("committed", "old", "untracked")), changedPaths());
  }

  @Test
  void theTipOfMainIsComparedWithTheLastRelease() throws Exception {
    repository.git("update-ref", "refs/remotes/origin/main", repository.commit("Tip", "tip", "1"));

    assertEquals(Optional.of(List.of("landed", "tip")), changedPaths());
  }

  @Test
  void aCloneWithoutTheReleaseHasNoBase() throws Exception {
    write(".ci/released-commit", "0".repeat(40));

    assertEquals(Optional.empty(), changedPaths());
  }

  @ParameterizedTest
  @CsvSource({
    "dashboard/src/routes.ts, browser",
    "src/test/java/dev/muster/cluster/RegionsIT.java, bridges",
    "src/test/java/dev/muster/cluster/NewIT.java, faults",
    "docs/tutorial/basics.md, commands"
  })
  void aPathConcernsOnlyTheStageThatTestsIt(String path, String stage) throws Exception {
    assertEquals(Set.of(stage), concernedStages(path));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"src/main/java/dev/muster/store/A.java", "src/main/java/dev/muster/b/C.java"})
  void theStoreAndUnknownPackagesConcernEveryTest(String path) throws Exception {
    Set<String> stages = concernedStages(path);

    assertTrue(
        stages.containsAll(List.of("faults", "bridges", "clients", "compatibility", "browser")),
        stages::toString);
    assertFalse(stages.contains("lint"));
    String extended = Files.readString(Path.of(".ci/extended"));
    stages.forEach(
        stage -> assertTrue(extended.contains("stage_" + stage.replace('-', '_') + "()"), stage));
  }

  private void write(String name, String content) throws IOException {
    Files.writeString(repository.directory().resolve(name), content);
  }

  private Optional<List<String>> changedPaths() throws Exception {
    return run(repository.directory().resolve(".ci/changed-paths"), "");
  }

  private static Set<String> concernedStages(String path) throws Exception {
    return Set.copyOf(run(Path.of(".ci/concerned-stages"), path + "\n").orElseThrow());
  }

  /** Returns the lines of a script's output, or nothing if it fails. */
  private static Optional<List<String>> run(Path script, String input) throws Exception {
    var builder = new ProcessBuilder("bash", script.toString()).redirectErrorStream(true);
    builder.environment().remove("BASE");
    Process process = builder.start();
    try (var stdin = process.getOutputStream()) {
      stdin.write(input.getBytes(UTF_8));
    }
    List<String> lines = process.inputReader(UTF_8).lines().toList();
    return process.waitFor() == 0 ? Optional.of(lines) : Optional.empty();
  }
}
