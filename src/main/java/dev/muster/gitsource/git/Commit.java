package dev.muster.gitsource.git;

import dev.muster.config.DisplayText;
import java.util.List;
import java.util.Map;
import org.eclipse.jgit.lib.PersonIdent;
import org.eclipse.jgit.revwalk.RevCommit;
import org.jspecify.annotations.Nullable;

/**
 * A commit, with its text shortened for display.
 *
 * @param tree a hash of the source's files, which is the same in commits that do not change them
 * @param author as {@code Name <address>}
 * @param refNames the names of the ref that the commit was fetched from, such as {@code HEAD} and
 *     {@code trunk}. Null if they were not stored; the next fetch adds them.
 * @param parts the commit of each repository by its name, if a source has several. The other fields
 *     then describe the one that changed last.
 */
public record Commit(
    String id,
    String tree,
    String author,
    String subject,
    long timeMillis,
    @Nullable List<String> refNames,
    @Nullable Map<String, Commit> parts) {
  /** At three bytes each, this many characters fit into a release's author. */
  private static final int AUTHOR_CHARS_MAX = 80;

  private static final int SUBJECT_CHARS_MAX = 200;

  static Commit of(RevCommit commit, String tree, List<String> refNames) {
    PersonIdent author = commit.getAuthorIdent();
    String name = author == null ? "" : author.getName() + " <" + author.getEmailAddress() + ">";
    return new Commit(
        commit.name(),
        tree,
        DisplayText.oneLine(name, AUTHOR_CHARS_MAX),
        DisplayText.oneLine(commit.getShortMessage(), SUBJECT_CHARS_MAX),
        commit.getCommitTime() * 1_000L,
        refNames,
        null);
  }

  public boolean hasFilesOf(@Nullable Commit other) {
    return other != null && tree.equals(other.tree);
  }

  /** Returns a copy whose files differ from those of every fetched commit. */
  public Commit withoutTree() {
    return new Commit(id, "", author, subject, timeMillis, refNames, parts);
  }
}
