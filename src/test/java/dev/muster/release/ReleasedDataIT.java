package dev.muster.release;

import static dev.muster.release.ReleasedData.LAST_RELEASE;

import dev.muster.cluster.MusterProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Opens the data of the last release, each time in a new process. */
@Tag("extended")
class ReleasedDataIT extends ReleasedDataChecks {
  private MusterProcess node;

  @Override
  MusterProcess start(Fixture fixture) {
    node = ReleasedData.node(LAST_RELEASE, fixture.data());
    return node.start().awaitReady();
  }

  @Override
  String output() {
    return node.output();
  }

  @AfterEach
  void stop() {
    if (node != null) {
      node.close();
    }
  }

  @Test
  void replaysTheLog() throws Exception {
    assertReplaysTheLog(LAST_RELEASE);
  }

  @Test
  void loadsTheSnapshot() throws Exception {
    assertLoadsTheSnapshot(LAST_RELEASE);
  }

  @Test
  void restoresTheBackup() throws Exception {
    assertRestoresTheBackup(LAST_RELEASE);
  }
}
