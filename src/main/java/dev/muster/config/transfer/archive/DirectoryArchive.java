package dev.muster.config.transfer.archive;

import dev.muster.config.item.Content;
import dev.muster.config.transfer.Bundle;
import dev.muster.store.core.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads plain files, and their {@link MetadataFile}. Each becomes the item named by its path. */
public final class DirectoryArchive {
  public static final String METADATA_NAME = MetadataFile.NAME;

  private static final Pattern METADATA_FILE = Pattern.compile("(^|/)\\.muster\\.ya?ml$");

  private DirectoryArchive() {}

  /** Returns whether a file is named like a metadata file, in any folder. */
  public static boolean isMetadataFile(String path) {
    return METADATA_FILE.matcher(path).find();
  }

  /**
   * Reads a directory in memory. Invalid entries are returned in {@link Bundle#problems}.
   *
   * @param files content by slash-separated path
   * @param links the paths of symbolic links, which are skipped
   */
  public static Bundle read(Map<String, byte[]> files, List<String> links) {
    return read(new Archive(files, links, ""));
  }

  static Bundle read(Archive archive) {
    Bundle.Builder bundle = new Bundle.Builder();
    Map<String, byte[]> files = new LinkedHashMap<>();
    archive.forEachFile(
        bundle,
        (path, content) -> {
          if (Archive.isGitFile(path)) {
            bundle.skip(path, "belongs to git");
          } else if (!isMetadataFile(path)) {
            files.put(path, content);
          }
        });
    Map<String, MetadataFile.Entry> metadata = metadata(archive, files.keySet(), bundle);
    files.forEach((path, content) ->
        add(bundle, path, content, metadata.getOrDefault(path, MetadataFile.Entry.NONE)));
    archive
        .commonFolder()
        .filter(folder -> folder.endsWith("-main/") || folder.endsWith("-master/"))
        .ifPresent(folder ->
            bundle.warn(
                "All files are in '%s', as in a downloaded repository. Set the archive root to that folder to leave it out of item names."
                    .formatted(folder)));
    return bundle.build(archive.commit().map(commit -> "git commit " + commit).orElse(""));
  }

  /**
   * Rejects a metadata file that would be ignored, because its secrets would be stored as plain.
   */
  private static Map<String, MetadataFile.Entry> metadata(
      Archive archive, Set<String> paths, Bundle.Builder bundle) {
    Stream.concat(
            archive.paths().filter(path -> !path.equals(MetadataFile.NAME)),
            archive.links().stream())
        .filter(DirectoryArchive::isMetadataFile)
        .forEach(path ->
            bundle.reject(
                path,
                "Metadata is read only from a regular file named %s at the root of the imported folder."
                    .formatted(MetadataFile.NAME)));
    byte[] content = archive.files().get(MetadataFile.NAME);
    return content == null ? Map.of() : MetadataFile.read(content, paths, bundle);
  }

  private static void add(
      Bundle.Builder bundle, String path, byte[] content, MetadataFile.Entry metadata) {
    if (NacosItems.isEncrypted(path) && metadata.change().secret() == null) {
      bundle.warn(
          "'%s' is named like an encrypted Nacos item, but only the Nacos format imports it as a secret."
              .formatted(path));
    }
    String type = metadata.contentType();
    Content typed =
        new Content(type == null ? ContentTypes.of(path, content) : type, Bytes.wrap(content));
    bundle.add(path, new Bundle.Item(path, typed, metadata.change(), type == null));
  }
}
