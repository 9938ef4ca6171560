package dev.muster.gitsource.git;

import dev.muster.config.DisplayText;
import dev.muster.config.transfer.TransferLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.jgit.lib.FileMode;
import org.eclipse.jgit.lib.ObjectId;
import org.eclipse.jgit.lib.ObjectLoader;
import org.eclipse.jgit.lib.ObjectReader;
import org.eclipse.jgit.lib.PersonIdent;
import org.eclipse.jgit.revwalk.RevCommit;
import org.eclipse.jgit.revwalk.RevWalk;
import org.eclipse.jgit.treewalk.TreeWalk;

/**
 * The files of one folder in a commit, within {@link TransferLimits}.
 *
 * @param files content by path, relative to the folder
 * @param links the paths of symbolic links and submodules, which are not followed
 */
public record Checkout(Commit commit, Map<String, byte[]> files, List<String> links) {
  /** At three bytes each, this many characters fit into a release's author. */
  private static final int AUTHOR_CHARS_MAX = 80;

  private static final int SUBJECT_CHARS_MAX = 200;

  static Checkout read(ObjectReader objects, ObjectId tip, List<String> refNames, String folder)
      throws IOException {
    try (RevWalk commits = new RevWalk(objects);
        TreeWalk walk = new TreeWalk(objects)) {
      RevCommit commit = commits.parseCommit(tip);
      ObjectId tree = tree(objects, commit, folder);
      Checkout checkout =
          new Checkout(describe(commit, tree, refNames), new LinkedHashMap<>(), new ArrayList<>());
      walk.addTree(tree);
      checkout.addFiles(walk);
      return checkout;
    }
  }

  private void addFiles(TreeWalk walk) throws IOException {
    long bytes = 0;
    // Folders count too, because a small pack can repeat one folder without end.
    for (int entries = 1; walk.next(); entries++) {
      bytes += walk.getPathLength();
      if (entries > GitLimits.OBJECTS_MAX
          || files.size() + links.size() >= TransferLimits.FILES_MAX) {
        throw tooLarge(TransferLimits.FILES_MAX + " files");
      }
      ObjectLoader file =
          (walk.getRawMode(0) & FileMode.TYPE_MASK) == FileMode.TYPE_FILE
              ? walk.getObjectReader().open(walk.getObjectId(0))
              : null;
      bytes += file == null ? 0 : file.getSize();
      if (bytes > TransferLimits.CONTENTS_BYTES_MAX) {
        throw tooLarge(TransferLimits.CONTENTS_BYTES_MAX + " bytes");
      }
      if (file != null) {
        files.put(walk.getPathString(), file.getBytes(GitLimits.OBJECT_BYTES_MAX));
      } else if (walk.isSubtree()) {
        walk.enterSubtree();
      } else {
        links.add(walk.getPathString());
      }
    }
  }

  private static IOException tooLarge(String limit) {
    return new IOException("The commit has more than " + limit + ". Set 'folder' to a part of it.");
  }

  private static ObjectId tree(ObjectReader objects, RevCommit commit, String folder)
      throws IOException {
    if (folder.isEmpty()) {
      return commit.getTree();
    }
    try (TreeWalk found = TreeWalk.forPath(objects, folder, commit.getTree())) {
      if (found == null || !found.isSubtree()) {
        throw new IOException("Commit %s has no folder '%s'.".formatted(commit.name(), folder));
      }
      return found.getObjectId(0);
    }
  }

  private static Commit describe(RevCommit commit, ObjectId tree, List<String> refNames) {
    PersonIdent author = commit.getAuthorIdent();
    String name = author == null ? "" : author.getName() + " <" + author.getEmailAddress() + ">";
    return new Commit(
        commit.name(),
        tree.name(),
        DisplayText.oneLine(name, AUTHOR_CHARS_MAX),
        DisplayText.oneLine(commit.getShortMessage(), SUBJECT_CHARS_MAX),
        commit.getCommitTime() * 1_000L,
        refNames);
  }
}
