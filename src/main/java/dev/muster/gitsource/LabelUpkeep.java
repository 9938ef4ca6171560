package dev.muster.gitsource;

import dev.muster.config.change.SecretCopies;
import dev.muster.config.history.Releases;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.label.write.LabelContents;
import dev.muster.config.label.write.LabelWriter;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.secret.Secrets;
import dev.muster.gitsource.git.Commit;
import dev.muster.store.core.Change;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.Leadership;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * The work on labels that needs no sync, and so also covers a branch that is unchanged, broken or
 * unreachable. It encrypts the copies of their owners' secrets, converts the labels that have items
 * of their own to {@link SharedLabel}s, and frees the files of deleted ones.
 */
final class LabelUpkeep extends Job {
  private static final Logger LOG = Logger.getLogger(LabelUpkeep.class);

  private final ReplicatedStore store;
  private final Secrets secrets;
  private final Supplier<Map<String, String>> owners;

  /** The labels to check, each with its owner. */
  private Map<String, String> due = Map.of();

  private long checkedRevision;
  private boolean isComplete = true;

  private record SecretsSince(String owner, long revision) {}

  /**
   * Creates the job.
   *
   * @param owners returns the owner of each label's namespace
   */
  LabelUpkeep(Leadership leader, Secrets secrets, Supplier<Map<String, String>> owners) {
    super(leader, "the upkeep of labels");
    this.store = new GuardedStore(leader.store(), leader.fence());
    this.secrets = secrets;
    this.owners = owners;
  }

  /** A label is checked when its items, or its owner's items, have changed since the last check. */
  @Override
  protected boolean isDue(State state) {
    if (!isComplete && millisSinceStart() < SourceJob.RETRY_MILLIS) {
      return false;
    }
    due = new HashMap<>(owners.get());
    due.entrySet().removeIf(at -> isChecked(state, at.getKey()) && isChecked(state, at.getValue()));
    return !due.isEmpty() || !ownersToSweep(state).isEmpty();
  }

  private boolean isChecked(State state, String namespace) {
    return state.tree().subtreeRevision(NamespaceNodes.configs(namespace)) <= checkedRevision;
  }

  private Set<String> ownersToSweep(State state) {
    Set<String> all = state.tree().children(NamespaceNodes.LABELS).keySet();
    return all.isEmpty() || Namespaces.listRevision(state) <= checkedRevision ? Set.of() : all;
  }

  @Override
  protected void run(State state) {
    Map<SecretsSince, List<String>> found = new HashMap<>();
    isComplete = true;
    for (var label : due.entrySet()) {
      long since = isChecked(state, label.getKey()) ? checkedRevision : 0;
      List<String> secretItems =
          found.computeIfAbsent(
              new SecretsSince(label.getValue(), since),
              key -> Releases.secretsSince(state, key.owner, key.revision));
      isComplete &= attempt(label.getKey(), () -> update(label.getKey(), secretItems));
    }
    for (String owner : ownersToSweep(state)) {
      isComplete &= attempt(owner, new LabelWriter(store, secrets, owner)::sweep);
    }
    if (isComplete) {
      checkedRevision = state.revision();
    }
  }

  private void update(String namespace, List<String> secretItems) {
    State state = store.local();
    Source source = Source.find(state, namespace);
    if (source == null || source.definition().owner().isEmpty()) {
      return;
    }
    List<String> readable =
        secretItems.stream()
            .filter(item -> SecretCopies.isReadable(state, namespace, item))
            .toList();
    SharedLabel shared = SharedLabel.find(state, namespace);
    if (shared != null) {
      if (!readable.isEmpty() || LabelWriter.hasOwnItems(state, namespace)) {
        rewrite(state, source, LabelContents.of(state, shared).withSecrets(readable), List.of());
      }
    } else if (isConvertible(state, source)) {
      var files = LabelContents.filesOf(state, namespace);
      Commit current = SourceProgress.of(state, source).current();
      var contents = LabelSync.contents(source, current, files);
      // Writing the definition stops a running sync, which would publish items again.
      List<Change> changes = new ArrayList<>(source.deleteItemRecords());
      changes.add(Source.putDefinition(namespace, source.definition()));
      // Without its backlog, a commit that is not published would count as the current one.
      changes.add(source.putStatusAlone(source.status().servingOnly(current)));
      rewrite(state, source, contents.withSecrets(readable), changes);
    } else {
      for (String item : readable) {
        new SecretCopies(store, secrets).encrypt(state, namespace, item, CommitPlan.EDITOR);
        LinkSecrets.triggerIfNeeded(store, namespace);
      }
    }
  }

  /** A label keeps its own items while they have reviews or canaries, which shared ones cannot. */
  private static boolean isConvertible(State state, Source source) {
    return ChangeRule.of(state, source.namespace()).approvals() == 0
        && ChangeRollout.list(state, source.namespace()).isEmpty();
  }

  /** Also triggers a sync, because only a checkout shows which files are links to a new secret. */
  private void rewrite(State state, Source source, LabelContents contents, List<Change> more) {
    List<Change> changes = new ArrayList<>(List.of(new Change.Require(source.unchanged())));
    changes.addAll(more);
    changes.add(Source.putTrigger(source.namespace(), source.wantsReapply()));
    new LabelWriter(store, secrets, source.definition().owner()).rewrite(state, contents, changes);
  }

  private static boolean attempt(String namespace, Runnable work) {
    try {
      work.run();
      return true;
    } catch (RuntimeException failure) {
      Logger.Level level =
          GuardedStore.isInterruption(failure) ? Logger.Level.DEBUG : Logger.Level.WARN;
      LOG.logf(
          level,
          "Cannot encrypt, convert or clean up the label files of namespace '%s': %s",
          namespace,
          failure.getMessage());
      return false;
    }
  }
}
