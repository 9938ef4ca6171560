package dev.muster.gitsource.git;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.eclipse.jgit.lib.FileMode;
import org.eclipse.jgit.lib.ObjectId;
import org.eclipse.jgit.lib.ObjectLoader;
import org.eclipse.jgit.lib.ObjectReader;
import org.eclipse.jgit.treewalk.CanonicalTreeParser;
import org.jspecify.annotations.Nullable;

/** The files and folders of one commit. Resolves symbolic links as a file system does. */
final class CommitTree {
  /** The limits of Linux on the links in one path, and on the length of a link. */
  private static final int LINKS_MAX = 40;

  private static final int LINK_BYTES_MAX = 4_096;

  /** Bounds the work, because a small pack can repeat a folder or a link without end. */
  private static final int LOOKUPS_MAX = 10 * GitLimits.OBJECTS_MAX;

  private final ObjectReader objects;
  private final Entry root;
  private final Map<ObjectId, Map<String, Child>> parsedFolders = new HashMap<>();
  private int lookups;

  private record Child(ObjectId id, int type) {}

  /**
   * A file, folder, link or submodule at its real location.
   *
   * @param parent null for the root
   * @param path from the root of the repository
   */
  record Entry(@Nullable Entry parent, String path, ObjectId id, int type) {
    boolean isFolder() {
      return type == FileMode.TYPE_TREE;
    }

    /** Returns the folders around this entry, innermost first. */
    Stream<Entry> folders() {
      return Stream.iterate(parent, Objects::nonNull, folder -> folder.parent);
    }
  }

  CommitTree(ObjectReader objects, ObjectId root) {
    this.objects = objects;
    this.root = new Entry(null, "", root, FileMode.TYPE_TREE);
  }

  Set<String> names(Entry folder) throws IOException {
    return children(folder).keySet();
  }

  /** Returns what a path from the root leads to, or null if nothing. */
  @Nullable Entry resolve(String path) throws IOException {
    return resolve(root, path);
  }

  /**
   * Returns what a path leads to, after following all links.
   *
   * @return null if the path does not exist, leaves the repository or is circular
   */
  @Nullable Entry resolve(Entry folder, String path) throws IOException {
    Deque<String> rest = new ArrayDeque<>(List.of(path.split("/", -1)));
    Entry at = folder;
    for (int links = 0; at != null && !rest.isEmpty(); ) {
      Entry next = at.isFolder() ? step(at, rest.removeFirst()) : null;
      if (next == null || next.type != FileMode.TYPE_SYMLINK) {
        at = next;
        continue;
      }
      ObjectLoader link = objects.open(next.id);
      String target =
          link.getSize() > LINK_BYTES_MAX
              ? ""
              : new String(link.getBytes(), StandardCharsets.UTF_8);
      if (++links > LINKS_MAX || target.isEmpty() || target.startsWith("/")) {
        return null;
      }
      String[] names = target.split("/", -1);
      for (int i = names.length - 1; i >= 0; i--) {
        rest.addFirst(names[i]);
      }
    }
    return at;
  }

  private @Nullable Entry step(Entry folder, String name) throws IOException {
    count();
    if (name.isEmpty() || name.equals(".")) {
      return folder;
    }
    if (name.equals("..")) {
      return folder.parent;
    }
    Child child = children(folder).get(name);
    String path = folder.path.isEmpty() ? name : folder.path + "/" + name;
    return child == null ? null : new Entry(folder, path, child.id, child.type);
  }

  private Map<String, Child> children(Entry folder) throws IOException {
    Map<String, Child> children = parsedFolders.get(folder.id);
    if (children == null) {
      children = new LinkedHashMap<>();
      for (var at = new CanonicalTreeParser(null, objects, folder.id); !at.eof(); at.next()) {
        count();
        int type = at.getEntryRawMode() & FileMode.TYPE_MASK;
        children.put(at.getEntryPathString(), new Child(at.getEntryObjectId(), type));
      }
      parsedFolders.put(folder.id, children);
    }
    return children;
  }

  private void count() throws IOException {
    if (++lookups > LOOKUPS_MAX) {
      throw new IOException(
          "The commit has too many files or links. Set 'folder' to a part of it.");
    }
  }
}
