package dev.muster.config.transfer.archive;

import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.TransferLimits;
import java.util.Set;
import java.util.TreeSet;

/**
 * The file in which an export names the secrets that it omits, as a JSON array. It is separate from
 * the manifest, because a manifest of version 1 allows no further fields.
 */
final class OmittedSecrets {
  static final String FILE = "omitted-secrets.json";

  private OmittedSecrets() {}

  static byte[] toJson(Set<String> names) {
    return Manifest.toJson(names);
  }

  /** Returns the names in a modifiable set, which is empty if the archive lacks the file. */
  static Set<String> read(Archive archive) {
    Set<String> names = new TreeSet<>();
    byte[] content = archive.files().get(FILE);
    if (content == null) {
      return names;
    }
    TransferLimits.checkManifestSize(FILE, content);
    JsonStream.read(
        FILE,
        content,
        json -> {
          if (!json.isArray()) {
            throw malformed();
          }
          json.forEachElement(element -> {
            String name = element.text();
            if (name == null || name.isEmpty()) {
              throw malformed();
            }
            names.add(name);
          });
        });
    return names;
  }

  private static TransferException malformed() {
    return new TransferException(FILE, "The file must be a JSON array of item names.");
  }
}
