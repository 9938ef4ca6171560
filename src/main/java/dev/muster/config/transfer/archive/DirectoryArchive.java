package dev.muster.config.transfer.archive;

import dev.muster.config.transfer.Bundle;
import java.util.List;
import java.util.Map;

/** Reads a zip of plain files. Each file becomes the item named by its path. */
public final class DirectoryArchive {
  private DirectoryArchive() {}

  /** Reads files that are already in memory, by path. Symbolic links are listed as skipped. */
  public static Bundle read(Map<String, byte[]> files, List<String> links) {
    return read(new Archive(files, links, ""));
  }

  static Bundle read(Archive archive) {
    Bundle.Builder bundle = new Bundle.Builder();
    archive.forEachFile(bundle, (path, content) -> add(bundle, path, content));
    archive
        .commonFolder()
        .filter(folder -> folder.endsWith("-main/") || folder.endsWith("-master/"))
        .ifPresent(
            folder ->
                bundle.warn(
                    "All files are in '%s', as in a downloaded repository. Set the archive root to that folder to leave it out of item names."
                        .formatted(folder)));
    return bundle.build(archive.commit().map(commit -> "git commit " + commit).orElse(""));
  }

  private static void add(Bundle.Builder bundle, String path, byte[] content) {
    if (path.startsWith(".git") || path.contains("/.git")) {
      bundle.skip(path, "belongs to git");
      return;
    }
    if (NacosItems.isEncrypted(path)) {
      bundle.warn(
          "'%s' is named like an encrypted Nacos item, but only the Nacos format imports it as a secret."
              .formatted(path));
    }
    bundle.add(path, path, ContentTypes.of(path, content), content);
  }
}
