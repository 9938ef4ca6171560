package dev.muster.config.transfer.archive;

import dev.muster.config.transfer.Bundle;
import java.util.regex.Pattern;

/**
 * Reads an export of the Nacos console: a file {@code {group}/{dataId}} for each configuration,
 * plus {@link NacosMetadata}. The item name is the data ID in {@code DEFAULT_GROUP}, and {@code
 * {group}/{dataId}} in other groups.
 */
final class NacosArchive {
  private static final String DEFAULT_GROUP = NacosItems.DEFAULT_GROUP + "/";
  private static final Pattern ENCRYPTED_WITH_AES = Pattern.compile("/cipher-(?i:(kms-)?aes)-");

  private NacosArchive() {}

  /** Nacos 1 may write no metadata file, so its layout is recognized too. */
  static boolean matches(Archive archive) {
    return hasMetadata(unwrap(archive))
        || (archive.paths().allMatch(path -> path.split("/", -1).length == 2)
            && archive
                .paths()
                .anyMatch(
                    path ->
                        path.startsWith(DEFAULT_GROUP) || ENCRYPTED_WITH_AES.matcher(path).find()));
  }

  static Bundle read(Archive upload) {
    Archive archive = unwrap(upload);
    NacosMetadata metadata = NacosMetadata.read(archive);
    Bundle.Builder bundle = new Bundle.Builder();
    archive.forEachFile(
        bundle,
        (path, content) -> {
          if (path.indexOf('/') > 0) {
            add(bundle, path, content, metadata.of(path));
          } else if (!isMetadata(path)) {
            bundle.reject(path, "Expected a path of the form group/dataId.");
          }
        });
    return bundle.build("Nacos");
  }

  private static void add(
      Bundle.Builder bundle, String path, byte[] content, NacosMetadata.Entry entry) {
    int slash = path.indexOf('/');
    String group = path.substring(0, slash);
    if (!group.equals(NacosItems.DEFAULT_GROUP)) {
      bundle.warn(
          "A Nacos group becomes the folder '%s/'. Applications can load its items with muster.include."
              .formatted(group));
    }
    bundle.add(
        path,
        NacosItems.item(
            NacosItems.name(group, path.substring(slash + 1)),
            content,
            entry.type(),
            entry.application(),
            entry.description()));
  }

  /** Removes the enclosing folder of an export that was extracted and zipped again. */
  private static Archive unwrap(Archive archive) {
    return archive
        .commonFolder()
        .map(archive::within)
        .filter(NacosArchive::hasMetadata)
        .orElse(archive);
  }

  private static boolean hasMetadata(Archive archive) {
    return archive.paths().anyMatch(NacosArchive::isMetadata);
  }

  private static boolean isMetadata(String path) {
    return path.equals(NacosMetadata.FILE) || path.equals(NacosMetadata.V1_FILE);
  }
}
