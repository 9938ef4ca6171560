package dev.muster.config.transfer.archive;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * How to read an upload.
 *
 * @param environment the Apollo environment; may be empty if the export has only one
 * @param root the folder of a zip archive to import; empty for the whole archive
 * @param charset the charset of the text files and the file names that are not valid UTF-8
 */
public record ImportOptions(String environment, String root, Charset charset) {
  public static final ImportOptions DEFAULT = new ImportOptions("", "", StandardCharsets.UTF_8);
}
