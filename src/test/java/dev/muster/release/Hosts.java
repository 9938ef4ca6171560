package dev.muster.release;

import dev.muster.cluster.Await;
import dev.muster.cluster.MusterProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Simulated Linux hosts. The scripts in {@link #SCRIPTS} stand in for SSH and systemd. */
final class Hosts {
  static final Path SCRIPTS = Path.of("src/test/resources/hosts").toAbsolutePath();

  private Hosts() {}

  /** Starts a host, which {@code ssh} finds if the variable {@code HOSTS} names the directory. */
  static MusterProcess boot(String address, Path directory) throws IOException {
    var host = new MusterProcess(address, directory, directory.resolve("logs"));
    host.command(
            List.of(
                "unshare",
                "--mount-proc",
                "--pid",
                "--fork",
                "--kill-child",
                SCRIPTS + "/boot",
                System.getProperty("java.home")))
        .start();
    Await.until(MusterProcess.READY_WITHIN, host::output, () -> host.output().contains("Booted"));
    Files.writeString(directory.resolve(address), Long.toString(host.pid()));
    return host;
  }
}
