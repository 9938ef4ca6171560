package dev.muster.config.transfer.archive;

import static dev.muster.config.transfer.archive.ExportFiles.composed;
import static dev.muster.config.transfer.archive.ExportFiles.folded;
import static dev.muster.config.transfer.archive.ExportFiles.folderOf;
import static dev.muster.config.transfer.archive.ExportFiles.nameOf;
import static dev.muster.config.transfer.archive.MusterArchive.FOLDER;
import static dev.muster.config.transfer.archive.MusterArchive.MANIFEST;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads a {@link MusterArchive}, also one that was unpacked, edited and zipped again. */
final class MusterArchiveReader {
  /** Files that editors and file managers leave beside the ones that a person has opened. */
  private static final Pattern LEFTOVER =
      Pattern.compile("(?:^|/)(?:\\.[^/]+\\.sw[op]|\\.directory)$|(?:~|:Zone\\.Identifier)$");

  private final Archive archive;
  private final Manifest manifest;
  private final Set<String> omittedSecrets;
  private final Bundle.Builder bundle = new Bundle.Builder();

  /** The files that have not become an item yet. */
  private final Map<String, byte[]> remaining;

  /** The items' folder for each folder of the export, whose name may have been escaped. */
  private final Map<String, String> itemFolders = new HashMap<>();

  private MusterArchiveReader(Archive archive, Manifest manifest) {
    this.archive = archive;
    this.manifest = manifest;
    this.omittedSecrets = OmittedSecrets.read(archive);
    this.remaining = new LinkedHashMap<>(archive.files());
  }

  /** Returns whether an archive is an export, also if it was zipped again with its folder. */
  static boolean matches(Archive upload) {
    Archive archive = unwrap(upload);
    byte[] json = archive.files().get(MANIFEST);
    return json != null
        && Manifest.resembles(json)
        && !archive.files().containsKey(MetadataFile.NAME);
  }

  /** Removes the folders that enclose the manifest and all other files. */
  static Archive unwrap(Archive upload) {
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

  /** Reads an export whose files may have been edited, added or removed. */
  static Bundle read(Archive upload) {
    Archive archive = unwrap(upload);
    return new MusterArchiveReader(archive, manifest(archive)).read();
  }

  static Manifest manifest(Archive unwrapped) {
    byte[] json = unwrapped.files().get(MANIFEST);
    if (json == null) {
      throw new TransferException("The archive has no " + MANIFEST + ".");
    }
    return Manifest.read(MANIFEST, json);
  }

  private Bundle read() {
    remaining.remove(MANIFEST);
    remaining.remove(OmittedSecrets.FILE);
    List<Manifest.Item> missing = new ArrayList<>();
    for (Manifest.Item item : manifest.items()) {
      omittedSecrets.remove(item.name());
      mapFolders(item);
      if (archive.files().containsKey(item.file())) {
        addListed(item, item.file());
      } else {
        missing.add(item);
      }
    }
    addRespelled(missing);
    new Archive(remaining, archive.links(), "").forEachFile(bundle, this::addUnlisted);
    omittedSecrets.forEach(bundle::omitSecret);
    return bundle.build(
        "namespace " + manifest.namespace() + " at revision " + manifest.revision());
  }

  /** Maps the folders of a file to those of its item, unless the item was moved in the manifest. */
  private void mapFolders(Manifest.Item item) {
    String folder = folderOf(item.file());
    String itemFolder = folderOf(item.name());
    if (depth(folder) != depth(FOLDER + itemFolder) || depth(folder) > Limits.PATH_DEPTH_MAX) {
      return;
    }
    while (!itemFolder.isEmpty()) {
      if (folder.equals(FOLDER + itemFolder)) {
        itemFolders.put(composed(folder), itemFolder);
      } else {
        itemFolders.putIfAbsent(composed(folder), itemFolder);
      }
      folder = parent(folder);
      itemFolder = parent(itemFolder);
    }
  }

  private static long depth(String folder) {
    return folder.chars().filter(c -> c == '/').count();
  }

  private static String parent(String folder) {
    return folderOf(folder.substring(0, folder.length() - 1));
  }

  /**
   * Adds the items whose files a file system has respelled: macOS decomposes letters, and it and
   * Windows merge the folders of an earlier export that differ only in case.
   */
  private void addRespelled(List<Manifest.Item> missing) {
    Map<String, String> similar = new HashMap<>();
    archive.files().keySet().forEach(file -> similar.put(folded(file), file));
    Map<String, Long> listed =
        manifest.items().stream().collect(groupingBy(item -> folded(item.file()), counting()));
    Map<String, String> decomposed = new HashMap<>();
    remaining.keySet().forEach(file -> decomposed.put(composed(file), file));
    for (Manifest.Item item : missing) {
      String same = decomposed.remove(composed(item.file()));
      String file = similar.get(folded(item.file()));
      if (same != null) {
        addListed(item, same);
      } else if (file != null && listed.getOrDefault(folded(file), 0L) > 1) {
        // One of two such files has replaced the other when they were unpacked.
        bundle.reject(
            item.file(),
            "The file is missing, but %s has almost the same name. Export the namespace again, or correct the item in %s."
                .formatted(file, MANIFEST));
      } else if (file != null && composed(nameOf(file)).equals(composed(nameOf(item.file())))) {
        addListed(item, file);
      } else {
        bundle.warn("'%s' is not imported, because its file was removed.".formatted(item.name()));
      }
    }
  }

  private void addListed(Manifest.Item item, String file) {
    remaining.remove(file);
    Bytes data = Bytes.wrap(Objects.requireNonNull(archive.files().get(file)));
    Content content = new Content(item.contentType(), data);
    if (item.isEdited(data)) {
      content = ContentTypes.withoutOutdatedCharset(content);
    }
    bundle.add(file, new Bundle.Item(item.name(), content, item.metadata()));
  }

  /** Adds a file that the manifest lacks. One that supplies an omitted secret becomes a secret. */
  private void addUnlisted(String file, byte[] content) {
    if (Archive.isGitFile(file)) {
      bundle.skip(file, "belongs to git");
    } else if (DirectoryArchive.isMetadataFile(file)) {
      bundle.reject(file, "An export has its metadata in " + MANIFEST + ".");
    } else if (!file.startsWith(FOLDER)) {
      bundle.skip(file, "is not in the folder " + FOLDER);
    } else if (LEFTOVER.matcher(file).find()) {
      bundle.skip(file, "was left by an editor or a file manager");
    } else {
      String name = itemName(file);
      var change = new MetadataChange(null, null, null, omittedSecrets.remove(name) ? true : null);
      Content typed = new Content(ContentTypes.of(name, content), Bytes.wrap(content));
      bundle.add(file, new Bundle.Item(name, typed, change, true));
    }
  }

  /** Returns the name of a new file's item, in the folder of the items around it. */
  private String itemName(String file) {
    if (omittedSecrets.contains(file.substring(FOLDER.length()))) {
      return file.substring(FOLDER.length());
    }
    String path = composed(file);
    String folder = folderOf(path);
    if (depth(folder) > Limits.PATH_DEPTH_MAX) {
      return path.substring(FOLDER.length()); // The plan rejects it.
    }
    while (!folder.equals(FOLDER) && !itemFolders.containsKey(folder)) {
      folder = parent(folder);
    }
    return itemFolders.getOrDefault(folder, "") + path.substring(folder.length());
  }
}
