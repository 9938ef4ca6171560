package dev.muster.quarkus.deployment.devservices;

import dev.muster.client.internal.framework.ServerJvm;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.ArchiveEntry;
import org.apache.commons.compress.archivers.ArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.zip.ZipArchiveInputStream;

/** Finds the command that runs an installed server. */
final class ServerCommand {
  private static final String JAR = "lib/quarkus-run.jar";

  private ServerCommand() {}

  /**
   * Returns the command for a release archive, its unpacked directory, a jar or an executable.
   *
   * @param scratch where an archive is unpacked
   */
  static List<String> of(Path server, Path scratch) throws IOException {
    Path home = server;
    if (Files.isRegularFile(server) && server.toString().matches(".*\\.(tar\\.gz|zip)")) {
      home = scratch;
      unpackLibraries(server, home);
    }
    Path program = Files.isDirectory(home) ? home.resolve(JAR) : home;
    if (Files.isRegularFile(program) && program.toString().endsWith(".jar")) {
      return List.of(
          ServerJvm.ofThisMachine().command(),
          "-Xmx512m",
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseSerialGC",
          "-XX:-UsePerfData",
          "-jar",
          program.toString());
    }
    if (Files.isExecutable(program)) {
      return List.of(program.toString(), "server");
    }
    throw new IllegalArgumentException(
        "muster.devservices.server must be a release archive, a directory with "
            + JAR
            + ", a jar or an executable, but "
            + server
            + (Files.exists(server) ? " is none of these" : " does not exist"));
  }

  /** Unpacks muster-VERSION/lib. */
  private static void unpackLibraries(Path archive, Path home) throws IOException {
    try (var file = new BufferedInputStream(Files.newInputStream(archive));
        ArchiveInputStream<?> entries =
            archive.toString().endsWith(".zip")
                ? new ZipArchiveInputStream(file)
                : new TarArchiveInputStream(new GZIPInputStream(file, 1 << 16))) {
      for (ArchiveEntry entry; (entry = entries.getNextEntry()) != null; ) {
        Path target = home.resolve(entry.getName().replaceFirst("^[^/]*/", "")).normalize();
        if (!entry.isDirectory() && target.startsWith(home.resolve("lib"))) {
          Files.createDirectories(target.getParent());
          Files.copy(entries, target);
        }
      }
    } catch (IOException e) {
      throw new IOException("Cannot unpack " + archive + ": " + e.getMessage(), e);
    }
  }
}
