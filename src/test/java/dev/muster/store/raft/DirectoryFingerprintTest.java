package dev.muster.store.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.cluster.Await;
import dev.muster.store.raft.log.DurableLog;
import dev.muster.store.raft.log.LogOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectoryFingerprintTest {
  @TempDir Path parent;

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          false, true
          false, cp -a raft copy
          false, mv raft moved && ln -s moved raft
          false, chmod -R g+rw raft
          false, rm raft/fingerprint*
          true,  cp -a raft copy && rm -r raft && mv copy raft
          true,  cp -a raft copy && rm -r raft && cp -a copy raft
          true,  cp -a raft copy && cp -a copy/. raft
          true,  cp -r raft copy && cp -r copy/. raft
          true,  tar cf copy.tar raft && tar xf copy.tar
          true,  cp -a raft/log copy && rm -r raft/log && mv copy raft/log
          true,  cp -a raft copy && rm -r raft && mv copy raft && chmod -R g+rw raft
          """)
  void detectsOnlyCopies(boolean copy, String command) throws Exception {
    Path raft = parent.resolve("raft");
    DurableLog.open(
            Files.createDirectories(raft.resolve(RaftChannel.LOG_DIRECTORY)),
            LogOptions.defaults().withSegmentBytes(4096))
        .close();
    DirectoryFingerprint.renew(raft);
    var recorded = Files.getLastModifiedTime(raft);
    Await.until(
        "the file system's clock ticks",
        () ->
            Files.getLastModifiedTime(Files.writeString(parent.resolve("tick"), "x"))
                    .compareTo(recorded)
                > 0);

    assertEquals(
        0, new ProcessBuilder("sh", "-c", command).directory(parent.toFile()).start().waitFor());

    assertEquals(copy, DirectoryFingerprint.isCopy(raft));
    DirectoryFingerprint.renew(raft);
    assertFalse(DirectoryFingerprint.isCopy(raft));
  }
}
