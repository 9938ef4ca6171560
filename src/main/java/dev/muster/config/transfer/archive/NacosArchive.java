package dev.muster.config.transfer.archive;

import dev.muster.config.item.Content;
import dev.muster.config.transfer.Bundle;
import dev.muster.format.Format;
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

  /**
   * Nacos 1 may write no metadata file, so its layout is recognized too. One file in the default
   * group is enough: as a part of a directory, no Nacos client would find it.
   */
  static boolean matches(Archive archive) {
    return hasMetadata(unwrap(archive))
        || archive.paths().anyMatch(path -> ('/' + path).contains('/' + DEFAULT_GROUP))
        || (archive.paths().allMatch(path -> path.split("/", -1).length == 2)
            && archive.paths().anyMatch(path -> ENCRYPTED_WITH_AES.matcher(path).find()));
  }

  static Bundle read(Archive upload) {
    Archive archive = unwrap(upload);
    NacosMetadata metadata = NacosMetadata.read(archive);
    Bundle.Builder bundle = new Bundle.Builder();
    archive.forEachFile(
        bundle,
        (path, content) -> {
          if (path.startsWith(".git")) {
            bundle.skip(path, "belongs to git");
          } else if (!path.startsWith(DEFAULT_GROUP) && path.contains('/' + DEFAULT_GROUP)) {
            bundle.reject(
                path,
                "A Nacos group must be a top-level folder. Use root=%s, or format=directory to import plain files."
                    .formatted(path.substring(0, path.indexOf('/' + DEFAULT_GROUP))));
          } else if (path.indexOf('/') > 0) {
            add(bundle, path, content, metadata.of(path));
          } else if (!isMetadata(path)) {
            bundle.reject(
                path,
                "In a Nacos export, a path has the form group/dataId. Remove the file, or use"
                    + " format=directory to import plain files.");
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
    String name = NacosItems.name(group, path.substring(slash + 1));
    Bundle.Item item =
        NacosItems.item(name, content, entry.type(), entry.application(), entry.description());
    // A text in another charset is not malformed. It needs the import's charset.
    boolean needsCharset = entry.type().equals("text") && item.content().text() == null;
    bundle.add(
        path,
        needsCharset
            ? item.withType(Content.inferType(name).orElse(Format.TEXT.contentType()))
            : item);
  }

  /** Removes the enclosing folder of an export that was extracted and zipped again. */
  private static Archive unwrap(Archive archive) {
    return archive
        .commonFolder()
        .map(archive::within)
        .filter(inside ->
            hasMetadata(inside) || inside.paths().anyMatch(path -> path.startsWith(DEFAULT_GROUP)))
        .orElse(archive);
  }

  private static boolean hasMetadata(Archive archive) {
    return archive.paths().anyMatch(NacosArchive::isMetadata);
  }

  private static boolean isMetadata(String path) {
    return path.equals(NacosMetadata.FILE) || path.equals(NacosMetadata.V1_FILE);
  }
}
