package dev.muster.gitsource;

import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequest.Outcome;
import dev.muster.config.review.ReviewComment;
import dev.muster.gitsource.SourceStatus.Proposal;
import dev.muster.gitsource.git.Commit;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.ReplicatedStore;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/** Lists the commits of a change request in a comment, if there is more than the one it names. */
final class RequestCommits {
  private static final int LISTED_MAX = 20;
  private static final int ID_CHARS = 10;
  private static final Logger LOG = Logger.getLogger(RequestCommits.class);

  private RequestCommits() {}

  /** Adds the comment. A failure is only logged, because the change does not depend on it. */
  static void add(ReplicatedStore store, SourceFetch fetch, String namespace, Proposal proposal) {
    try {
      List<Commit> commits = Heap.FETCHES.call(() -> commits(fetch, proposal.commit()));
      State state = store.local();
      ChangeRequest request = ChangeRequest.find(state, namespace, proposal.request());
      // The last write to a closed request identifies the revision that published it.
      if (commits.size() < 2
          || request == null
          || (request.resolution() != null && request.outcome() != Outcome.ROLLING_OUT)) {
        return;
      }
      Bytes comments =
          new ReviewComment(
                  CommitPlan.EDITOR,
                  state.timeMillis(),
                  request.version(),
                  "commits",
                  describe(commits))
              .appendedTo(request.node());
      Path path = ChangeRequest.path(namespace, request.number());
      // Half of the space is left to the reviewers.
      if (comments.length() <= ReviewComment.TOTAL_BYTES_MAX / 2) {
        var unchanged = new Guard.Unchanged(path, request.node().stat().subtreeRevision());
        store
            .submit(
                new Command.Transact(
                    List.of(unchanged), List.of(new Change.SetData(path, comments))))
            .join();
      }
    } catch (IOException | RuntimeException failure) {
      LOG.warnf(
          "Cannot list the commits of change request %d in namespace '%s': %s",
          proposal.request(), namespace, failure.getMessage());
    }
  }

  private static List<Commit> commits(SourceFetch fetch, Commit last) throws IOException {
    try (fetch) {
      return fetch.commitsUpTo(last, LISTED_MAX + 1);
    }
  }

  private static String describe(List<Commit> commits) {
    return commits.stream()
        .limit(LISTED_MAX)
        .map(
            commit ->
                "%s %s (%s)"
                    .formatted(
                        commit.id().substring(0, ID_CHARS), commit.subject(), commit.author()))
        .collect(
            Collectors.joining(
                "\n", "", commits.size() > LISTED_MAX ? "\nand earlier commits" : ""));
  }
}
