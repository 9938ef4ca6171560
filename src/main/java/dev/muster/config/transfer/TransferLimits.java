package dev.muster.config.transfer;

/** Size limits for imports and exports. */
public final class TransferLimits {
  /** The maximum compressed size of an archive. */
  public static final int ARCHIVE_BYTES_MAX = 32 << 20;

  /** The maximum total size of the unpacked files, which guards against zip bombs. */
  public static final int CONTENTS_BYTES_MAX = 64 << 20;

  /** The maximum number of files, including skipped ones. */
  public static final int FILES_MAX = 10_000;

  /** The maximum size of one file's extra fields and comment in a zip's directory. */
  public static final int ZIP_EXTRA_BYTES_MAX = 4 << 10;

  /** The maximum size of all files' extra fields and comments, which grow when they are parsed. */
  public static final int ZIP_EXTRAS_BYTES_MAX = 2 << 20;

  /** The maximum size of {@code muster.json} and of a Nacos metadata file. */
  public static final int MANIFEST_BYTES_MAX = 8 << 20;

  /**
   * The maximum number of tokens in a JSON file. This exceeds what the largest valid manifest
   * needs.
   */
  public static final long JSON_TOKENS_MAX = 2_000_000;

  private TransferLimits() {}

  public static void checkManifestSize(String file, byte[] content) {
    if (content.length > MANIFEST_BYTES_MAX) {
      throw new TransferException(
          file,
          "The file has " + content.length + " bytes; " + MANIFEST_BYTES_MAX + " are allowed.");
    }
  }
}
