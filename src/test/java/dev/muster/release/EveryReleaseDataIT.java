package dev.muster.release;

import dev.muster.cluster.MusterProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Opens the data of every release, with a server that starts again and again in one JVM. */
@Tag("gate")
class EveryReleaseDataIT extends ReleasedDataChecks {
  private static ReusedJvm jvm;

  @BeforeAll
  static void startJvm(@TempDir Path home) throws IOException {
    jvm = new ReusedJvm(ReleasedData.node("every-release", home), home);
  }

  @AfterAll
  static void stopJvm() throws IOException {
    jvm.close();
  }

  @Override
  MusterProcess start(Fixture fixture) throws IOException {
    return jvm.serve(fixture.data());
  }

  @Override
  String output() {
    return jvm.output();
  }

  @AfterEach
  void stop() throws IOException {
    jvm.stopServing();
  }

  @ParameterizedTest
  @FieldSource("dev.muster.release.ReleasedData#RELEASES")
  void replaysTheLog(String release) throws Exception {
    assertReplaysTheLog(release);
  }

  @ParameterizedTest
  @FieldSource("dev.muster.release.ReleasedData#RELEASES")
  void loadsTheSnapshot(String release) throws Exception {
    assertLoadsTheSnapshot(release);
  }

  @ParameterizedTest
  @FieldSource("dev.muster.release.ReleasedData#RELEASES_WITH_BACKUPS")
  void restoresTheBackup(String release) throws Exception {
    assertRestoresTheBackup(release);
  }
}
