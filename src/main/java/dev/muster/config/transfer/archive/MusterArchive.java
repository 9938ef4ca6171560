package dev.muster.config.transfer.archive;

import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.TransferLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Writes Muster's export format: contents as plain files under {@code items/}, metadata in {@code
 * muster.json}, and the names of the {@link OmittedSecrets}. The same items, namespace and revision
 * always produce the same bytes. {@link MusterArchiveReader} reads it.
 */
public final class MusterArchive {
  static final String MANIFEST = "muster.json";

  static final String FOLDER = "items/";

  /** A fixed timestamp keeps exports reproducible. Zip timestamps have no time zone. */
  private static final LocalDateTime TIME = LocalDateTime.of(1980, 1, 1, 0, 0);

  private MusterArchive() {}

  /**
   * Writes a bundle as a zip archive.
   *
   * @throws TransferException if the result would exceed the import limits
   */
  public static byte[] write(Bundle bundle, String namespace, long revision) {
    checkImportLimits(bundle);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(out, StandardCharsets.UTF_8)) {
      List<Manifest.Item> listed = manifestItems(bundle);
      byte[] manifest = new Manifest(Manifest.VERSION, namespace, revision, listed).toJson();
      if (manifest.length > TransferLimits.MANIFEST_BYTES_MAX) {
        throw tooLarge();
      }
      put(zip, MANIFEST, manifest);
      if (!bundle.omittedSecrets().isEmpty()) {
        put(zip, OmittedSecrets.FILE, OmittedSecrets.toJson(bundle.omittedSecrets()));
      }
      Iterator<Bundle.Item> items = bundle.items().values().iterator();
      for (Manifest.Item entry : listed) {
        put(zip, entry.file(), items.next().content().data().array());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (out.size() > TransferLimits.ARCHIVE_BYTES_MAX) {
      throw tooLarge();
    }
    return out.toByteArray();
  }

  private static void checkImportLimits(Bundle bundle) {
    int ownFiles = bundle.omittedSecrets().isEmpty() ? 1 : 2;
    long bytes = bundle.omittedSecrets().stream().mapToLong(name -> name.length() + 16L).sum();
    for (Bundle.Item item : bundle.items().values()) {
      bytes +=
          item.content().data().length()
              + item.name().length()
              + 512L; // Allows 512 bytes for the manifest entry.
    }
    if (bytes > TransferLimits.CONTENTS_BYTES_MAX
        || bundle.items().size() + ownFiles > TransferLimits.FILES_MAX) {
      throw tooLarge();
    }
  }

  private static TransferException tooLarge() {
    return new TransferException(
        "The export exceeds an archive limit (%d items, %d bytes, %d bytes compressed). Export one prefix at a time."
            .formatted(
                TransferLimits.FILES_MAX - 1,
                TransferLimits.CONTENTS_BYTES_MAX,
                TransferLimits.ARCHIVE_BYTES_MAX));
  }

  private static List<Manifest.Item> manifestItems(Bundle bundle) {
    Map<String, String> files = ExportFiles.of(bundle.items().keySet());
    return bundle.items().values().stream()
        .map(item -> Manifest.Item.of(item, Objects.requireNonNull(files.get(item.name()))))
        .toList();
  }

  private static void put(ZipOutputStream zip, String file, byte[] content) throws IOException {
    ZipEntry entry = new ZipEntry(file);
    entry.setTimeLocal(TIME);
    zip.putNextEntry(entry);
    zip.write(content);
    zip.closeEntry();
  }
}
