package dev.muster.gitsource;

import dev.muster.gitsource.git.Commit;
import java.util.List;
import org.eclipse.jgit.lib.Repository;
import org.jspecify.annotations.Nullable;

/**
 * The commit that a namespace serves, and the branch or tag that it came from. After a source's
 * {@code ref} has changed, that is the previous branch until a commit of the new one is published.
 *
 * @param id null until the first commit has reached all clients
 * @param refNames the names of the branch or tag
 * @param isRefMissing whether the repository no longer has the branch or tag
 * @param hasLabels whether the source has {@link LabelNamespaces}
 * @param owner the namespace that has created this one for a label, or empty
 */
public record ServedCommit(
    @Nullable String id,
    List<String> refNames,
    boolean isRefMissing,
    boolean hasLabels,
    String owner) {
  static ServedCommit of(SourceProgress progress) {
    Commit commit = progress.current();
    List<String> names = commit == null ? null : commit.refNames();
    if (names == null) {
      String ref = progress.source().settings().ref();
      names = List.of(ref, Repository.shortenRefName(ref));
    }
    SourceStatus.Failure failure = progress.status().failure();
    String missing = failure == null ? null : failure.missingRef();
    Source.Definition definition = progress.source().definition();
    return new ServedCommit(
        commit == null ? null : commit.id(),
        names,
        missing != null && names.contains(missing),
        !definition.settings().labels().isEmpty(),
        definition.owner());
  }

  /** Returns false if the source follows {@code HEAD}, and no sync has found its branch's name. */
  public boolean isRefKnown() {
    return refNames.isEmpty() || !refNames.stream().allMatch(SourceSettings.REF_DEFAULT::equals);
  }
}
