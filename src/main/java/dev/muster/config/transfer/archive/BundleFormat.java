package dev.muster.config.transfer.archive;

import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferException;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The supported import formats. */
public enum BundleFormat {
  /** Muster's own export; see {@link MusterArchive}. */
  MUSTER,
  /** A zip of plain files, such as the output of {@code git archive --format=zip}. */
  DIRECTORY,
  /** An export of the Nacos 1.x or 2.x console. */
  NACOS,
  /** The JSON of {@code consul kv export}. */
  CONSUL,
  /** An export of Apollo's portal. */
  APOLLO;

  /** Returns the format with this lower-case name, as used in requests. */
  public static Optional<BundleFormat> of(String text) {
    return Stream.of(values())
        .filter(format -> format.name().toLowerCase(Locale.ROOT).equals(text))
        .findFirst();
  }

  /** Detects the format of an upload and reads it. */
  public static Bundle detectAndRead(byte[] bytes, ImportOptions options) {
    if (bytes.length == 0) {
      throw new TransferException("The body is empty: there is nothing to import.");
    }
    if (!ZipReader.isZip(bytes)) {
      return CONSUL.read(bytes, options);
    }
    Archive archive = ZipReader.read(bytes, options.charset()).within(options.root());
    return detect(archive).read(archive, options);
  }

  /**
   * Reads an upload, which can take a second. Invalid entries are returned in {@link
   * Bundle#problems}.
   *
   * @throws TransferException if the upload as a whole is unreadable or exceeds a limit
   */
  public Bundle read(byte[] bytes, ImportOptions options) {
    if (this != CONSUL) {
      return read(ZipReader.read(bytes, options.charset()).within(options.root()), options);
    }
    if (!options.root().isEmpty()) {
      throw new TransferException("The 'root' parameter only applies to zip archives.");
    }
    return ConsulExport.read(bytes).withFallbackCharset(options.charset());
  }

  static BundleFormat detect(Archive archive) {
    if (archive.files().containsKey(MetadataFile.NAME)) {
      return DIRECTORY;
    }
    if (archive.files().containsKey(MusterArchive.MANIFEST)
        || MusterArchiveReader.matches(archive)) {
      return MUSTER;
    }
    if (NacosArchive.matches(archive)) {
      return NACOS;
    }
    return ApolloArchive.matches(archive) ? APOLLO : DIRECTORY;
  }

  private Bundle read(Archive archive, ImportOptions options) {
    Bundle bundle =
        switch (this) {
          case MUSTER -> MusterArchiveReader.read(archive);
          // 'muster apply' sends an unpacked export as a directory.
          case DIRECTORY ->
              MusterArchiveReader.matches(archive)
                  ? MusterArchiveReader.read(archive)
                  : DirectoryArchive.read(archive);
          case NACOS -> NacosArchive.read(archive);
          case APOLLO -> ApolloArchive.read(archive, options.environment());
          case CONSUL -> throw new IllegalStateException("A Consul export is not an archive");
        };
    return bundle.withFallbackCharset(options.charset());
  }
}
