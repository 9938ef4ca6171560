package dev.muster.store.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** A node's data directory, which holds credentials and must stay private. */
public final class DataDirectory {
  private DataDirectory() {}

  /** Returns the subdirectory with the replicated data. */
  public static Path raft(Path dataDirectory) {
    return dataDirectory.resolve("raft");
  }

  /** Creates a directory that only its owner can access. An existing one is left unchanged. */
  public static void create(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory, ownerOnly(directory, "rwx------"));
    }
  }

  /** Returns attributes for permissions such as {@code rw-------}, or none without POSIX. */
  public static FileAttribute<?>[] ownerOnly(Path path, String permissions) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }
}
