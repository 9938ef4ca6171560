package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.RaftConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class FreePortsTest {
  /** Reserved for documentation, so that no host has it. */
  private static final String MISSING = "2001:db8::1";

  @Test
  void systemdRestartsANodeWhoseAddressIsMissing() throws IOException {
    var https =
        TestConfig.of("quarkus.http.insecure-requests=disabled quarkus.http.host=" + MISSING);
    assertTrue(isRestarted(() -> FreePorts.checkHttp(https.all())));
    assertTrue(isRestarted(() -> FreePorts.checkRaft(raft(MISSING, 7800))));
  }

  @Test
  void aPortInUseNeedsAnOperator() throws IOException {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = taken.getLocalPort();
      var http = TestConfig.of("quarkus.http.host=127.0.0.1 quarkus.http.port=" + port);
      assertFalse(isRestarted(() -> FreePorts.checkHttp(http.all())));
      assertFalse(isRestarted(() -> FreePorts.checkRaft(raft("127.0.0.1", port))));
    }
  }

  private static boolean isRestarted(Executable check) throws IOException {
    int exitCode = assertThrows(CannotStartException.class, check).exitCode();
    List<String> lines =
        Files.readAllLines(Path.of("src/main/dist/systemd/muster.service")).stream()
            .filter(line -> line.startsWith("RestartPreventExitStatus="))
            .toList();
    assertEquals(1, lines.size());
    return !lines.get(0).contains(Integer.toString(exitCode));
  }

  private static RaftConfig raft(String host, int port) {
    return new RaftConfig(
        "muster", "n1", List.of("n1"), host, port, List.of(host + ":" + port), Path.of("raft"), 1);
  }
}
