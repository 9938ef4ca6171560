package dev.muster.config.change.source;

import dev.muster.store.core.Change;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Carries a namespace's Git source to a standby region, which need not know its contents. */
public interface SourceTransfer {
  /**
   * A source without its credentials.
   *
   * @param progress its settings, its status and its backlog, in a form that only sources read
   * @param fingerprints those of the files in its newest commit
   */
  record SourceCopy(String progress, String fingerprints, ServedRef served) {}

  /**
   * The branch or tag that a namespace serves.
   *
   * @param commit empty until a commit has reached all clients
   * @param hasLabels whether further branches or tags are served as labels
   */
  record ServedRef(String commit, List<String> refNames, boolean hasLabels) {}

  /**
   * A source and the plain text of what it stores encrypted, by the name of its owner.
   *
   * @param keys reveal no more than the namespace's secret items do
   * @param credentials give access to other systems
   */
  record Exported(
      SourceCopy copy,
      Map<String, Supplier<String>> keys,
      Map<String, Supplier<String>> credentials) {}

  /** Returns a namespace's source, or null if it has none. The suppliers may block. */
  @Nullable Exported export(State state, String namespace);

  /** Returns why a copy would not sync in this cluster, or null. May block on DNS. */
  @Nullable String problem(SourceCopy copy);

  /**
   * Returns the changes that make a copy the namespace's source, in place of any other. It goes on
   * where the original was, and so publishes nothing that was stopped, rolled back or edited there.
   * Returns no changes if the copy is invalid.
   *
   * @param encrypted the keys and credentials by the name of their owner, as far as they are known
   * @param withLabels whether the source may create the namespaces of labels
   * @param behind the items that lack a change of the original's namespace
   */
  List<Change> activate(
      State state,
      String namespace,
      SourceCopy copy,
      Map<String, String> encrypted,
      boolean withLabels,
      Set<String> behind);
}
