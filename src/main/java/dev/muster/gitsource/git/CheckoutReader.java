package dev.muster.gitsource.git;

import dev.muster.config.transfer.TransferLimits;
import dev.muster.config.transfer.archive.DirectoryArchive;
import dev.muster.gitsource.git.Checkout.Link;
import dev.muster.gitsource.git.CommitTree.Entry;
import dev.muster.store.memory.Heap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.jgit.lib.Constants;
import org.eclipse.jgit.lib.FileMode;
import org.eclipse.jgit.lib.ObjectId;
import org.eclipse.jgit.lib.ObjectLoader;
import org.eclipse.jgit.lib.ObjectReader;
import org.eclipse.jgit.revwalk.RevCommit;
import org.eclipse.jgit.revwalk.RevWalk;
import org.jspecify.annotations.Nullable;

/** Unpacks one folder of a commit. Each instance reads one {@link Checkout}. */
final class CheckoutReader {

  private static final int LFS_POINTER_BYTES_MAX = 1_024;
  private static final Pattern LFS_POINTER =
      Pattern.compile("version https://(git-lfs|hawser)\\.github\\.com/spec/v1\r?\n");

  private final ObjectReader objects;
  private final RevCommit commit;
  private final CommitTree tree;
  private final Entry top;
  private final Exclusions exclusions;
  private final Map<String, byte[]> files = new LinkedHashMap<>();
  private final Map<String, Link> links = new LinkedHashMap<>();
  private final Map<String, String> unreadable = new LinkedHashMap<>();
  private final Set<String> excluded = new HashSet<>();
  private final MessageDigest digest = Constants.newMessageDigest();
  private int entries;
  private long bytes;

  /**
   * A folder that is yet to be read.
   *
   * @param prefix of its files' paths in the checkout
   * @param outer the visit that found the folder
   */
  private record Visit(Entry folder, String prefix, @Nullable Visit outer) {
    /** Returns whether reading a folder would lead back to this visit. */
    boolean isWithin(Entry other) {
      String start = other.path().isEmpty() ? "" : other.path() + "/";
      return Stream.iterate(this, Objects::nonNull, visit -> visit.outer)
          .anyMatch(visit -> (visit.folder.path() + "/").startsWith(start));
    }
  }

  CheckoutReader(ObjectReader objects, ObjectId tip, String folder, Exclusions exclusions)
      throws IOException {
    this.objects = objects;
    this.exclusions = exclusions;
    try (RevWalk commits = new RevWalk(objects)) {
      commit = commits.parseCommit(tip);
    }
    tree = new CommitTree(objects, commit.getTree());
    Entry found = tree.resolve(folder);
    if (found == null || !found.isFolder()) {
      throw new IOException("Commit %s has no folder '%s'.".formatted(commit.name(), folder));
    }
    top = found;
  }

  Checkout read(List<String> refNames) throws IOException {
    Deque<Visit> visits = new ArrayDeque<>(List.of(new Visit(top, "", null)));
    while (!visits.isEmpty()) {
      Visit visit = visits.removeFirst();
      for (String name : tree.names(visit.folder)) {
        String path = visit.prefix + name;
        count(1, path.length());
        Entry entry = tree.resolve(visit.folder, name);
        if (entry != null
            && entry.isFolder()
            && !(isLinked(path, entry) && visit.isWithin(entry))) {
          visits.addLast(new Visit(entry, path + "/", visit));
        } else {
          add(path, entry);
        }
      }
    }
    dropUnusedMetadata();
    return new Checkout(describe(refNames), files, links, unreadable, excluded);
  }

  private void add(String path, @Nullable Entry entry) throws IOException {
    boolean isFile = entry != null && entry.type() == FileMode.TYPE_FILE;
    // Without its metadata file, a folder's secrets would be stored as plain items.
    if (!DirectoryArchive.isMetadataFile(path)
        && (exclusions.contains(path) || (!isFile && exclusions.contains(path + "/*")))) {
      excluded.add(path);
      return;
    }
    if (entry == null || entry.isFolder()) {
      unreadable.put(path, "is a symbolic link that is broken, circular or leaves the repository");
    } else if (isFile) {
      addFile(path, entry);
    } else {
      unreadable.put(path, "is a submodule");
    }
    String content = entry == null ? "" : entry.id().name();
    digest.update(Constants.encode(path + '\0' + content + links.get(path) + '\0'));
  }

  private void addFile(String path, Entry entry) throws IOException {
    ObjectLoader file = objects.open(entry.id());
    count(0, file.getSize());
    // Planning and publishing the file takes as much again.
    Heap.FETCHES.current().charge(2 * file.getSize());
    byte[] content = file.getBytes(GitLimits.OBJECT_BYTES_MAX);
    if (content.length < LFS_POINTER_BYTES_MAX
        && LFS_POINTER.matcher(new String(content, StandardCharsets.ISO_8859_1)).lookingAt()) {
      unreadable.put(path, "is a Git LFS pointer");
      return;
    }
    files.put(path, content);
    if (isLinked(path, entry)) {
      String target = inFolder(entry);
      boolean isPublished = target != null && !exclusions.contains(target);
      links.put(path, new Link(target, !isPublished && hasOtherMetadata(entry)));
    }
  }

  private boolean isLinked(String path, Entry entry) {
    return !path.equals(inFolder(entry));
  }

  /** Returns an entry's real path within the folder, or null if it is outside. */
  private @Nullable String inFolder(Entry entry) {
    String prefix = top.path().isEmpty() ? "" : top.path() + "/";
    return entry.path().startsWith(prefix) ? entry.path().substring(prefix.length()) : null;
  }

  private boolean hasOtherMetadata(Entry file) throws IOException {
    for (Entry folder : file.folders().toList()) {
      if (tree.names(folder).contains(DirectoryArchive.METADATA_NAME)) {
        return !folder.path().equals(top.path());
      }
    }
    return false;
  }

  /** Drops the metadata files of subfolders that are excluded as a whole. */
  private void dropUnusedMetadata() {
    var paths = new TreeSet<>(files.keySet());
    paths.removeIf(DirectoryArchive::isMetadataFile);
    files
        .keySet()
        .removeIf(path -> {
          String prefix = path.substring(0, path.lastIndexOf('/') + 1);
          String next = paths.ceiling(prefix);
          return exclusions.contains(path) && (next == null || !next.startsWith(prefix));
        });
    links.keySet().retainAll(files.keySet());
  }

  /** Folders count too, because a small pack can repeat one folder without end. */
  private void count(int moreEntries, long moreBytes) throws IOException {
    entries += moreEntries;
    bytes += moreBytes;
    if (entries > GitLimits.OBJECTS_MAX
        || files.size() + unreadable.size() >= TransferLimits.FILES_MAX) {
      throw tooLarge(TransferLimits.FILES_MAX + " files");
    }
    if (bytes > TransferLimits.CONTENTS_BYTES_MAX) {
      throw tooLarge(TransferLimits.CONTENTS_BYTES_MAX + " bytes");
    }
  }

  private static IOException tooLarge(String limit) {
    return new IOException(
        "The commit has more than " + limit + ". Set 'folder' to a part of it, or 'exclude'.");
  }

  private Commit describe(List<String> refNames) {

    // The folder's own id covers neither the exclusions nor the targets of links.
    boolean isPlain = exclusions.isEmpty() && links.isEmpty();
    ObjectId contents =
        isPlain
            ? top.id()
            : ObjectId.fromRaw(digest.digest(Constants.encode(exclusions.toString())));
    return Commit.of(commit, contents.name(), refNames);
  }
}
