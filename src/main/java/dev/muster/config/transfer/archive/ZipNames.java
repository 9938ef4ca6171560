package dev.muster.config.transfer.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;

import dev.muster.config.transfer.TransferException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the charset of a zip's file names. Windows Explorer writes them in the computer's OEM code
 * page, which the zip does not record.
 */
final class ZipNames {
  private static final List<String> OEM_CODE_PAGES =
      List.of(
          "IBM437",
          "x-IBM737",
          "IBM775",
          "IBM850",
          "IBM852",
          "IBM857",
          "IBM862",
          "IBM866",
          "x-windows-874",
          "windows-31j",
          "GBK",
          "x-windows-949",
          "x-windows-950");

  /** Charsets that Windows uses for the text of files, but never for their names in a zip. */
  private static final Pattern TEXT_ONLY =
      Pattern.compile("windows-125.|ISO-8859-.*|UTF-(16|32).*");

  private ZipNames() {}

  /**
   * Returns the archive with names in UTF-8, in the code page that an export's manifest proves, or
   * in the declared charset.
   *
   * @param decoder returns the archive, or empty if a name is not valid in the charset
   * @throws TransferException if none of them applies
   */
  static Archive decode(Function<Charset, Optional<Archive>> decoder, Charset declared) {
    return decoder
        .apply(UTF_8)
        .or(() -> asListedInManifest(decoder))
        .or(() ->
            TEXT_ONLY.matcher(declared.name()).matches()
                ? Optional.empty()
                : decoder.apply(declared))
        .orElseThrow(() ->
            new TransferException(
                "The names of the files in the zip are not UTF-8. Zip them with a program that"
                    + " writes UTF-8, such as PowerShell's Compress-Archive, or pass their code"
                    + " page in the option 'charset', as in charset=GBK."));
  }

  /**
   * Returns an export in the code pages in which it has the most files of its manifest, if they all
   * give its files the same names.
   */
  private static Optional<Archive> asListedInManifest(
      Function<Charset, Optional<Archive>> decoder) {
    Set<String> listed = null;
    List<Archive> best = new ArrayList<>();
    long bestCount = 0;
    for (Charset codePage : codePages().toList()) {
      Archive archive = decoder.apply(codePage).orElse(null);
      if (archive == null || !MusterArchiveReader.matches(archive)) {
        continue;
      }
      Archive export = MusterArchiveReader.unwrap(archive);
      if (listed == null) {
        listed =
            MusterArchiveReader.manifest(export).items().stream()
                .map(Manifest.Item::file)
                .collect(toSet());
      }
      long count = export.paths().filter(listed::contains).count();
      if (count > bestCount) {
        best.clear();
        bestCount = count;
      }
      if (count == bestCount) {
        best.add(archive);
      }
    }
    long readings =
        best.stream()
            .map(archive -> MusterArchiveReader.unwrap(archive).paths().toList())
            .distinct()
            .count();
    return readings == 1 ? Optional.of(best.get(0)) : Optional.empty();
  }

  private static Stream<Charset> codePages() {
    return OEM_CODE_PAGES.stream().filter(Charset::isSupported).map(Charset::forName);
  }
}
