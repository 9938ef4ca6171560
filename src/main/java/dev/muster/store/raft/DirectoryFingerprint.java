package dev.muster.store.raft;

import dev.muster.file.Platform;
import dev.muster.file.StagedFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Detects that a Raft directory is a copy, and so may lack votes and entries that its member has
 * acknowledged.
 *
 * <p>Each start records what copying cannot preserve: inode numbers, and the change time of an
 * empty anchor file. The change time catches copies that overwrite files in place or reuse inodes.
 * It is ignored if the anchor's owner or mode changed too, which Kubernetes' {@code fsGroup} does
 * at every mount. Paths and device numbers are not recorded, so renames and remounts go unnoticed,
 * as do block-level snapshots.
 */
record DirectoryFingerprint(String inodes, String permissions, String changeTime) {
  static final String FILE = "fingerprint";

  private static final String ANCHOR = "fingerprint.anchor";
  private static final List<String> TRACKED =
      List.of(ANCHOR, RaftChannel.LOG_DIRECTORY + "/vote", RaftChannel.LOG_DIRECTORY + "/commit");

  /** Returns false for a directory without a fingerprint, such as one from an earlier version. */
  static boolean isCopy(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!Platform.hasInodes(directory) || !Files.exists(file)) {
      return false;
    }
    List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
    try {
      return lines.size() != 3
          || !of(directory)
              .matches(new DirectoryFingerprint(lines.get(0), lines.get(1), lines.get(2)));
    } catch (NoSuchFileException incomplete) {
      return true;
    }
  }

  /** Records the fingerprint of a directory whose log exists. */
  static void renew(Path directory) throws IOException {
    if (Platform.hasInodes(directory)) {
      Files.deleteIfExists(directory.resolve(FILE)); // A crash below must not look like a copy.
      StagedFile.writePrivateLine(directory.resolve(ANCHOR), "");
      DirectoryFingerprint now = of(directory);
      StagedFile.writeLine(
          directory.resolve(FILE), String.join("\n", now.inodes, now.permissions, now.changeTime));
    }
  }

  private boolean matches(DirectoryFingerprint recorded) {
    return inodes.equals(recorded.inodes)
        && (changeTime.equals(recorded.changeTime) || !permissions.equals(recorded.permissions));
  }

  private static DirectoryFingerprint of(Path directory) throws IOException {
    List<Object> inodes = new ArrayList<>();
    for (String name : TRACKED) {
      inodes.add(Files.getAttribute(directory.resolve(name), "unix:ino"));
    }
    Path anchor = directory.resolve(ANCHOR);
    return new DirectoryFingerprint(
        inodes.toString(),
        new TreeMap<>(Files.readAttributes(anchor, "unix:uid,gid,mode")).toString(),
        Files.getAttribute(anchor, "unix:ctime").toString());
  }
}
