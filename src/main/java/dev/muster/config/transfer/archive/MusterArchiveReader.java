package dev.muster.config.transfer.archive;

import static dev.muster.config.transfer.archive.MusterArchive.FOLDER;
import static dev.muster.config.transfer.archive.MusterArchive.MANIFEST;
import static java.util.stream.Collectors.toSet;

import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferException;
import dev.muster.store.core.Bytes;
import java.text.Normalizer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Reads a {@link MusterArchive}, also one that was unpacked, edited and zipped again. */
final class MusterArchiveReader {
  private MusterArchiveReader() {}

  /** Returns whether an archive is an export, also if it was zipped again with its folder. */
  static boolean matches(Archive upload) {
    Archive archive = unwrap(upload);
    byte[] json = archive.files().get(MANIFEST);
    return json != null
        && Manifest.resembles(json)
        && !archive.files().containsKey(MetadataFile.NAME);
  }

  /** Removes the folders that enclose the manifest and all other files. */
  private static Archive unwrap(Archive upload) {
    String folder =
        upload
            .paths()
            .filter(path -> ('/' + path).endsWith('/' + MANIFEST))
            .min(Comparator.comparingInt(String::length))
            .map(path -> path.substring(0, path.length() - MANIFEST.length()))
            .orElse("");
    return upload.paths().allMatch(path -> path.startsWith(folder))
        ? upload.within(folder)
        : upload;
  }

  /**
   * Reads an export whose files may have been edited, added or removed. The checksums are therefore
   * not verified.
   */
  static Bundle read(Archive upload) {
    Archive archive = unwrap(upload);
    byte[] json = archive.files().get(MANIFEST);
    if (json == null) {
      throw new TransferException("The archive has no " + MANIFEST + ".");
    }
    Manifest manifest = Manifest.read(MANIFEST, json);
    Bundle.Builder bundle = new Bundle.Builder();
    Set<String> known = addListed(archive, manifest, bundle);
    known.addAll(List.of(MANIFEST, OmittedSecrets.FILE));
    Set<String> secrets = OmittedSecrets.read(archive);
    manifest.items().forEach(item -> secrets.remove(item.name()));
    Map<String, byte[]> others = new LinkedHashMap<>(archive.files());
    others.keySet().removeAll(known);
    new Archive(others, archive.links(), "")
        .forEachFile(bundle, (file, content) -> addUnlisted(file, content, secrets, bundle));
    secrets.forEach(bundle::omitSecret);
    return bundle.build(
        "namespace " + manifest.namespace() + " at revision " + manifest.revision());
  }

  /** Adds the items of the manifest that still have a file, and returns the paths of the files. */
  private static Set<String> addListed(Archive archive, Manifest manifest, Bundle.Builder bundle) {
    Map<String, String> similar = new HashMap<>();
    archive.files().keySet().forEach(file -> similar.put(withoutCase(file), file));
    Set<String> listed = manifest.items().stream().map(Manifest.Item::file).collect(toSet());
    Set<String> used = new HashSet<>();
    for (Manifest.Item item : manifest.items()) {
      String file =
          archive.files().containsKey(item.file())
              ? item.file()
              : similar.get(withoutCase(item.file()));
      if (file == null) {
        bundle.warn("'%s' is not imported, because its file was removed.".formatted(item.name()));
        continue;
      }
      used.add(file);
      if (file.equals(item.file())
          || (!listed.contains(file) && composed(file).equals(composed(item.file())))) {
        byte[] content = Objects.requireNonNull(archive.files().get(file));
        Content typed = new Content(item.contentType(), Bytes.wrap(content));
        bundle.add(file, new Bundle.Item(item.name(), typed, item.metadata()));
      } else {
        // On macOS and Windows, one of two such files replaces the other when they are unpacked.
        bundle.reject(
            item.file(),
            "The file is missing, but %s has almost the same name. Unpack the export on a case-sensitive file system, or correct the item in %s."
                .formatted(file, MANIFEST));
      }
    }
    return used;
  }

  /** Adds a file that the manifest lacks. One that supplies an omitted secret becomes a secret. */
  private static void addUnlisted(
      String file, byte[] content, Set<String> omittedSecrets, Bundle.Builder bundle) {
    if (Archive.isGitFile(file)) {
      bundle.skip(file, "belongs to git");
    } else if (DirectoryArchive.isMetadataFile(file)) {
      bundle.reject(file, "An export has its metadata in " + MANIFEST + ".");
    } else if (!file.startsWith(FOLDER)) {
      bundle.skip(file, "is not in the folder " + FOLDER);
    } else {
      String name = file.substring(FOLDER.length());
      var change = new MetadataChange(null, null, null, omittedSecrets.remove(name) ? true : null);
      Content typed = new Content(ContentTypes.of(name, content), Bytes.wrap(content));
      bundle.add(file, new Bundle.Item(name, typed, change, true));
    }
  }

  /** Undoes the decomposition of accented letters in the file names of macOS. */
  private static String composed(String file) {
    return Normalizer.normalize(file, Normalizer.Form.NFC);
  }

  private static String withoutCase(String file) {
    return composed(file).toLowerCase(Locale.ROOT);
  }
}
