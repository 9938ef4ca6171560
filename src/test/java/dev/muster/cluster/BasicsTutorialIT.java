package dev.muster.cluster;

import dev.muster.release.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the first tutorial's commands on free ports, and checks the output that it shows. */
@Tag("extended")
class BasicsTutorialIT {
  @Test
  void everyCommandPrintsWhatTheTutorialShows(@TempDir Path directory) throws Exception {
    int offset =
        Ports.freeOffset(8081, 8082, 8083, 9081, 9082, 9083, 7801, 7802, 7803, 2182, 2183, 2184);
    String page = Files.readString(Path.of("docs/tutorial/basics.md"));
    for (int port = 8081; port <= 8083; port++) {
      page = page.replace("127.0.0.1:" + port, "127.0.0.1:" + (port + offset));
    }
    var tutorial = new Walkthrough(page);
    // The checkout's ./cluster would also build the server, and keep its data in the checkout.
    Files.createSymbolicLink(
        directory.resolve("cluster"), Path.of("src/main/dist/bin/muster-cluster").toAbsolutePath());
    var shell =
        new Shell(
            directory,
            Map.of(
                "CLUSTER_COMMAND",
                "./cluster",
                "SERVER_JAR",
                MusterProcess.jar().toString(),
                "PORT_OFFSET",
                Integer.toString(offset),
                "JAVA_OPTS",
                "-XX:TieredStopAtLevel=1"));
    try {
      tutorial.assertPrinted(shell.run(tutorial.script()));
    } finally {
      shell.run("./cluster down");
    }
  }
}
