package dev.muster.release;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.muster.cluster.MusterProcess;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A zip that {@link ReleasedData} has recorded, unpacked in a directory.
 *
 * @param expected the values that the release served, and that this version must serve too
 */
record Fixture(Path directory, RequestScript script, Map<String, String> expected) {
  /**
   * An instance that a bridge has imported. Snapshots and backups also record when the bridge lost
   * its registry, so there the copy's {@code retainSeconds} run out. Only the log still has it.
   */
  private static final String RETAINED_COPY = "/namespaces/bridged/services/old/instances ";

  private static final String RENAMED = "/namespaces/renamed/";

  /** The release whose renames left the dates and earlier releases under the old name. */
  private static final String FORGETFUL_RELEASE = "7ea97670";

  /** Starts an expected value that is a lower bound, such as the revision before a migration. */
  private static final String ABOVE = "above ";

  private static final String SESSIONS = "/sessions /sessions";
  private static final String HALTED_ROLLOUT = "/namespaces/halted/change-requests/1/progress ";

  static Fixture unpack(String release, String name, Path parent) throws IOException {
    Path directory = parent.resolve("fixture");
    try (FileSystem zip =
        FileSystems.newFileSystem(ReleasedData.FIXTURES.resolve(release).resolve(name))) {
      ReleasedData.copy(zip.getPath("/"), directory);
    }
    Map<String, String> expected =
        withLastingSessions(readMap(directory.resolve("responses.json")));
    // These messages are computed, not stored, and their wording may change.
    expected.keySet().removeIf(key -> key.endsWith("/why"));
    expected.remove("/namespaces/stopped/source /warnings/0");
    // The upgrade enables further features.
    expected.remove("/cluster/settings /features length");
    // A migration rewrites the plan of this rollout, to store its reason as statements.
    Stream.of("/revision", "/rollout/modified", "/rollout/version")
        .forEach(field -> expected.remove(HALTED_ROLLOUT + field));
    // Encrypting the credentials of these webhooks and checks gives them a new revision.
    expected.keySet().removeIf(key -> key.matches("/namespaces/synced/webhooks .*/revision"));
    Stream.of("extended/services/checked", "owned/services/probed")
        .forEach(service -> expected.remove("/namespaces/" + service + "/instances/a /revision"));
    // A silent client drops out of this count after a while. The list of failures keeps it.
    expected.remove(HALTED_ROLLOUT + "/applications/0/failed");
    if (release.equals(FORGETFUL_RELEASE)) {
      expectThePastOfRenamedItems(expected);
    }
    if (!name.equals("log.zip")) {
      expected.keySet().removeIf(key -> key.startsWith(RETAINED_COPY));
    }
    if (name.equals("backup.zip")) {
      // The restore ends this lock's session, and its delay of 15 seconds then runs out.
      expected.keySet().removeIf(key -> key.startsWith("/namespaces/shop/locks/orders /keptBack"));
      // A restore now disables the webhooks.
      expected.replaceAll((key, was) -> key.matches(".*/webhooks .*/disabled") ? "true" : was);
    }
    return new Fixture(
        directory,
        new RequestScript(release, readMap(directory.resolve("variables.json"))),
        expected);
  }

  /** The migration gives renamed items their earlier releases, and the dates of the first one. */
  private static void expectThePastOfRenamedItems(Map<String, String> expected) {
    expected.put(RENAMED + "history/new/a.yaml /releases length", "2");
    expected.put(RENAMED + "history/third.yaml /releases length", "4");
    // The timeline has the times at which old/a.yaml, old/b.yaml and first.yaml were published.
    Map.of("0/created", 5, "0/modified", 5, "1/created", 4, "1/modified", 4, "3/created", 9)
        .forEach((date, change) ->
            expected.put(
                RENAMED + "configs /items/" + date,
                requireNonNull(expected.get(RENAMED + "changes /changes/" + change + "/at"))));
    for (String item : List.of("new/a.yaml", "third.yaml")) {
      expected.compute(RENAMED + "history/" + item + " /revision", (_, was) -> ABOVE + was);
    }
  }

  /**
   * Lists the sessions without that of a region's bridge, which expires ten seconds after the
   * start. The others move up, so that their positions do not depend on it.
   */
  private static Map<String, String> withLastingSessions(Map<String, String> values) {
    Map<String, String> result = new TreeMap<>(values);
    result.keySet().removeIf(key -> key.startsWith(SESSIONS) || key.equals("/sessions /total"));
    int kept = 0;
    for (int i = 0; values.containsKey(SESSIONS + "/" + i + "/id"); i++) {
      String from = SESSIONS + "/" + i + "/";
      if (!values.getOrDefault(from + "owner", "").contains("region bridge")) {
        String to = SESSIONS + "/" + kept++ + "/";
        values.keySet().stream()
            .filter(key -> key.startsWith(from))
            .forEach(key -> result.put(key.replace(from, to), values.get(key)));
      }
    }
    result.put(SESSIONS + " length", Integer.toString(kept));
    return result;
  }

  private static Map<String, String> readMap(Path file) throws IOException {
    return ReleasedData.JSON.readValue(
        file.toFile(), new TypeReference<TreeMap<String, String>>() {});
  }

  Path data() {
    return directory.resolve("data");
  }

  Path backup() {
    return directory.resolve("muster.backup");
  }

  void assertServedBy(MusterProcess node) throws Exception {
    Map<String, String> actual = withLastingSessions(script.read(node, Files.exists(backup())));
    assertFalse(expected.isEmpty());
    assertAll(
        expected.keySet().stream()
            .map(key -> () -> assertValue(expected.get(key), actual.get(key), key)));
  }

  private static void assertValue(@Nullable String expected, @Nullable String actual, String key) {
    if (expected != null && actual != null && expected.startsWith(ABOVE)) {
      long bound = Long.parseLong(expected.substring(ABOVE.length()));
      assertTrue(Long.parseLong(actual) > bound, key + " is " + actual);
    } else {
      assertEquals(expected, actual, key);
    }
  }
}
