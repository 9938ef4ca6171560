package dev.muster.gitsource.git;

import dev.muster.cluster.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;

/** A real {@code git daemon} on loopback, which serves the repositories in a folder. */
public final class GitDaemon implements AutoCloseable {
  private final int port = Ports.free();
  private final Process process;

  public GitDaemon(Path root) throws IOException {
    List<String> command =
        List.of(
            "git",
            "daemon",
            "--verbose",
            "--export-all",
            "--reuseaddr",
            "--listen=127.0.0.1",
            "--port=" + port,
            "--base-path=" + root);
    process = TestRepository.command(command).start();
    BufferedReader log = process.errorReader(StandardCharsets.UTF_8);
    String first = log.readLine();
    if (first == null || !first.contains("Ready")) {
      throw new IOException("git daemon did not start: " + first);
    }
    new Thread(new FutureTask<>(() -> log.transferTo(Writer.nullWriter()))).start();
  }

  public String url(String repository) {
    return "git://127.0.0.1:" + port + "/" + repository;
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroy);
    process.destroy();
  }
}
