package dev.muster.config.transfer.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.text.Normalizer;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Names the files of an export so that Windows, macOS and Linux can all unpack it. A file is named
 * like its item where that is possible: {@code aux.yaml} becomes {@code _aux.yaml}, and {@code
 * cart.yaml} beside {@code Cart.yaml} becomes {@code cart~2.yaml}.
 */
final class ExportFiles {
  private static final Pattern FORBIDDEN = Pattern.compile("[\\\\:*?\"<>|\\p{Cntrl}]|[. ]$|^ ");
  private static final Pattern DEVICE =
      Pattern.compile("(?i)(con|conin\\$|conout\\$|prn|aux|nul|(com|lpt)[0-9¹²³]) *(\\.|$)");
  private static final Pattern EXTENSION = Pattern.compile("(?<=.)(\\.\\w{1,10})?$");

  /** File systems allow 255 bytes. This leaves room for the number of a duplicate. */
  private static final int NAME_BYTES_MAX = 240;

  private static final int SHORTENED_CODE_POINTS = 50;

  private final Map<String, String> folders = new HashMap<>(Map.of("", MusterArchive.FOLDER));
  private final Set<String> taken = new HashSet<>();
  private final Map<String, Integer> duplicates = new HashMap<>();

  private ExportFiles() {}

  /** Returns the path of each item's file. The result depends on the order of the items. */
  static Map<String, String> of(Collection<String> items) {
    var export = new ExportFiles();
    // A folder keeps its name rather than an item of the same name, and so does a portable name.
    var ordered = items.stream().sorted(Comparator.comparing(ExportFiles::needsEscape)).toList();
    ordered.forEach(item -> export.folder(folderOf(item)));
    Map<String, String> files = new HashMap<>();
    ordered.forEach(item -> files.put(item, export.claim(item)));
    return files;
  }

  /** Returns a path's folder, with its slash, or an empty string. */
  static String folderOf(String path) {
    return path.substring(0, path.lastIndexOf('/') + 1);
  }

  static String nameOf(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /** Undoes the decomposition of accented letters in the file names of macOS. */
  static String composed(String path) {
    return Normalizer.normalize(path, Normalizer.Form.NFC);
  }

  /** Returns a text that is equal for paths that Windows or macOS take for the same file. */
  static String folded(String path) {
    return composed(path).toUpperCase(Locale.ROOT).toLowerCase(Locale.ROOT);
  }

  private String folder(String itemFolder) {
    String folder = folders.get(itemFolder);
    if (folder == null) {
      folder = claim(itemFolder.substring(0, itemFolder.length() - 1)) + '/';
      folders.put(itemFolder, folder);
    }
    return folder;
  }

  private String claim(String itemPath) {
    String folder = folder(folderOf(itemPath));
    String name = portable(nameOf(itemPath));
    String path = folder + name;
    while (!taken.add(folded(path))) {
      int number = duplicates.merge(folded(folder + name), 1, Integer::sum) + 1;
      path = folder + EXTENSION.matcher(name).replaceFirst("~" + number + "$0");
    }
    return path;
  }

  private static boolean needsEscape(String item) {
    for (String segment : item.split("/", -1)) {
      if (!portable(segment).equals(segment)) {
        return true;
      }
    }
    return false;
  }

  private static String portable(String name) {
    String allowed = FORBIDDEN.matcher(name).replaceAll("_");
    if (allowed.getBytes(UTF_8).length > NAME_BYTES_MAX) {
      allowed =
          allowed.substring(0, allowed.offsetByCodePoints(0, SHORTENED_CODE_POINTS))
              + EXTENSION.matcher(allowed).results().findFirst().orElseThrow().group();
    }
    boolean isReserved =
        DEVICE.matcher(allowed).lookingAt()
            || Archive.isSystemFile(allowed)
            || Archive.isSystemFile(allowed + '/');
    return isReserved ? '_' + allowed : allowed;
  }
}
