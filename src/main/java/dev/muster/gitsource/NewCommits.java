package dev.muster.gitsource;

import dev.muster.config.change.source.PendingChange;
import dev.muster.config.history.Origin.GitCommit;
import dev.muster.config.transfer.archive.DirectoryArchive;
import dev.muster.gitsource.git.Commit;
import dev.muster.gitsource.git.GitClient.BranchStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The commits that a sync has found, and the items that each has changed.
 *
 * @param commits oldest first
 */
record NewCommits(List<PendingChange> changes, List<GitCommit> commits) {
  /** Finds how a repository got to a commit; see {@link SourceFetch#stepsTo}. */
  @FunctionalInterface
  interface History {
    List<BranchStep> stepsTo(SourceRepository repository, Commit commit);
  }

  /** Returns one change with all items, named after the fetched commit. */
  static NewCommits asOne(Commit fetched, Set<String> items) {
    return new NewCommits(
        List.of(PendingChange.of(items, List.of(fetched.id()))), List.of(describe(fetched)));
  }

  /**
   * Attributes the changed items to commits. Where that is not certain, commits become one change,
   * because a commit must never be split.
   */
  static NewCommits of(History history, SourceFiles files, Commit before, Set<String> changed) {
    List<PendingChange> changes = new ArrayList<>();
    List<GitCommit> commits = new ArrayList<>();
    SourceSettings settings = files.settings();
    for (SourceRepository repository : settings.allRepositories()) {
      Commit head = SourceFiles.parts(files.commit()).get(repository.name());
      Commit old = SourceFiles.parts(before).get(repository.name());
      if (head != null && (old == null || !old.id().equals(head.id()))) {
        Set<String> own =
            changed.stream()
                .filter(item -> settings.repositoryOf(item).equals(repository.name()))
                .collect(Collectors.toSet());
        List<BranchStep> steps = history.stepsTo(repository, head);
        if (steps.isEmpty()) {
          changes.add(PendingChange.of(own, List.of(head.id())));
          commits.add(describe(head));
        }
        for (BranchStep step : steps) {
          Set<String> items =
              itemsOf(step, repository.folder(), settings.prefix() + repository.prefix(), own);
          changes.add(PendingChange.of(items, step.commits().stream().map(Commit::id).toList()));
          step.commits().forEach(commit -> commits.add(describe(commit)));
        }
      }
    }
    if (commits.isEmpty()) {
      return asOne(files.commit(), changed);
    }
    // An item also changes with the target of its symbolic link, or with the source's settings.
    PendingChange all = PendingChange.merge(changes);
    return new NewCommits(
        all.items().containsAll(changed)
            ? changes
            : List.of(PendingChange.of(changed, all.commits())),
        commits);
  }

  /** Returns those of the changed items that a step may have changed. */
  private static Set<String> itemsOf(
      BranchStep step, String folder, String prefix, Set<String> changed) {
    String start = folder.isEmpty() ? "" : folder + '/';
    List<String> paths =
        step.paths().stream()
            .filter(path -> path.startsWith(start))
            .map(path -> path.substring(start.length()))
            .toList();
    return paths.stream().anyMatch(DirectoryArchive::isMetadataFile)
        ? changed
        : paths.stream()
            .map(path -> prefix + path)
            .filter(changed::contains)
            .collect(Collectors.toSet());
  }

  static GitCommit describe(Commit commit) {
    return new GitCommit(commit.id(), commit.author(), commit.subject());
  }
}
