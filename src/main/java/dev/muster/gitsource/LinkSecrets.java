package dev.muster.gitsource;

import dev.muster.config.change.SecretCopies;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.store.core.Command;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;
import java.util.Set;

/** Encrypts the items of symbolic links whose target has become a secret without a commit. */
final class LinkSecrets {
  private LinkSecrets() {}

  /**
   * Triggers a sync if a plain file's item has become a secret since the last trigger. Only a
   * checkout shows which files are links, and a routine poll makes none.
   */
  static void triggerIfNeeded(ReplicatedStore store, String namespace) {
    State state = store.local();
    Source source = Source.require(state, namespace);
    List<String> secrets = Releases.secretsSince(state, namespace, source.trigger());
    if (!secrets.isEmpty()
        && secrets.stream().anyMatch(SourceProgress.of(state, source).published()::isPlain)) {
      // If the guard fails, the next poll tries again.
      store
          .submit(
              new Command.Transact(
                  List.of(source.unchanged()),
                  List.of(Source.putTrigger(namespace, source.wantsReapply()))))
          .join();
    }
  }

  /**
   * Encrypts the links to secrets. The checkout may not have been reviewed, so a link counts only
   * if its item has the content that the target has in the published commit.
   */
  static void encrypt(SecretCopies copies, SourceProgress progress, SourceFiles files) {
    State state = progress.state();
    String namespace = progress.source().namespace();
    Set<String> secrets = Set.copyOf(Releases.secretsSince(state, namespace, 0));
    Fingerprints published = progress.published();
    files
        .linkTargets()
        .forEach((link, target) -> {
          if (secrets.contains(target)
              && published.isPlain(link)
              && SecretCopies.isReadable(state, namespace, link)
              && published.matches(target, Configs.find(state, namespace, link))) {
            copies.encrypt(state, namespace, link, CommitPlan.EDITOR);
          }
        });
  }
}
