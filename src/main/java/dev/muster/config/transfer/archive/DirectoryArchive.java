package dev.muster.config.transfer.archive;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.item.Content;
import dev.muster.config.schema.ContentValidator;
import dev.muster.config.transfer.Bundle;
import dev.muster.store.core.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
    return read(new Archive(files, links, ""), false);
  }

  /** Reads an upload. Unlike in an old commit, its sender can correct a doubtful file. */
  static Bundle read(Archive archive) {
    return read(archive, true);
  }

  private static Bundle read(Archive archive, boolean isUpload) {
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
    files.forEach((path, content) -> {
      Bundle.Item read = item(path, content, metadata.getOrDefault(path, MetadataFile.Entry.NONE));
      Bundle.Item item = !isUpload && hasOnlyASecretsName(read) ? read.asSecret() : read;
      String doubt = doubt(item);
      if (doubt != null && isUpload) {
        bundle.reject(path, doubt);
        return;
      }
      if (doubt != null) {
        bundle.warn(path + ": " + doubt);
      }
      bundle.add(path, item);
    });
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

  private static Bundle.Item item(String path, byte[] content, MetadataFile.Entry metadata) {
    String type = metadata.contentType();
    Content typed =
        new Content(type == null ? ContentTypes.of(path, content) : type, Bytes.wrap(content));
    return new Bundle.Item(path, typed, metadata.change(), type == null);
  }

  private static boolean hasOnlyASecretsName(Bundle.Item item) {
    return NacosItems.isEncrypted(item.name()) && item.change().secret() == null;
  }

  /** Returns why a valid file may not be stored as its author expects, or null. */
  private static @Nullable String doubt(Bundle.Item item) {
    if (hasOnlyASecretsName(item)) {
      return "Nacos encrypts an item with such a name, but exports it as plain text. Give it 'secret: true' or 'secret: false' in %s."
          .formatted(MetadataFile.NAME);
    }
    Rejected falseSpace = ContentValidator.checkSpaces(item.name(), item.content());
    return falseSpace == null ? null : falseSpace.detail();
  }
}
