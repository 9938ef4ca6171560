package dev.muster.protocol.spring;

import dev.muster.config.label.SharedLabel;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.LabelNamespaces;
import dev.muster.gitsource.ServedCommit;
import dev.muster.gitsource.service.SourceService;
import dev.muster.store.namespace.NamespaceNodes;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Maps a request's label to the namespace that serves it. A label never gets the values of another
 * branch. It gets a 404 instead, which is the only status that makes a client try its next label.
 *
 * <p>Only the base namespace, which the URL selects, those named after the label and its {@link
 * LabelNamespaces} are considered. Otherwise the administrator of any namespace could serve other
 * teams' applications.
 */
@Singleton
class Labels {
  private static final Pattern COMMIT_ID = Pattern.compile("[0-9a-f]{7,40}");

  private final SpringConfig config;
  private final SourceService sources;

  Labels(SpringConfig config, SourceService sources) {
    this.config = config;
    this.sources = sources;
  }

  /** The namespace to read, and whether the result may be served for the label. */
  private record Match(String namespace, boolean serves) {}

  /** Returns the namespace to read. {@link #requireServed} must confirm it after the read. */
  String namespace(String base, @Nullable String label) {
    if (label == null) {
      return base;
    }
    if (label.contains(",")) {
      throw MusterException.invalidParameter(
          "label", "must be a single label. Set spring.cloud.config.send-all-labels=false");
    }
    String namespace = match(base, label).namespace;
    if (!namespace.equals(base) && !NamespaceNodes.isName(namespace)) {
      throw new MusterException(
          ErrorCode.UNKNOWN_NAMESPACE, "The label does not map to a valid namespace name.");
    }
    return namespace;
  }

  /**
   * Returns the id of the selected namespace's commit, if it has one. Call this after the read,
   * which authorizes the caller and brings this node up to date.
   *
   * @throws MusterException if the namespace does not serve the label
   */
  @Nullable String requireServed(String base, @Nullable String label, String selected) {
    ServedCommit commit = sources.servedCommit(selected);
    if (label != null && !match(base, label).equals(new Match(selected, true))) {
      throw new MusterException(
          ErrorCode.NOT_FOUND,
          "Namespace '%s' does not serve the label '%s'. It serves its current commit, and the branches and tags of its source's 'ref' and 'labels' while they exist."
              .formatted(selected, label));
    }
    return commit == null ? null : commit.id();
  }

  /** Returns whether a namespace is one of the base's {@link LabelNamespaces}. */
  boolean isManagedBy(String base, String namespace) {
    ServedCommit commit = namespace.equals(base) ? null : sources.servedCommit(namespace);
    return commit != null && commit.owner().equals(base);
  }

  /**
   * Prefers a namespace that follows the label, and among those one that a person has created. A
   * namespace whose branch is unknown, as it is without a source, serves the label that it is named
   * after, or the default labels if it is the base. Any other label can only be the base's current
   * commit.
   */
  private Match match(String base, String label) {
    boolean isDefault = config.defaultLabels().contains(label);
    String prefix = base.equals(config.namespace()) ? "" : base + "-";
    String named = prefix + label.replace('/', '-');
    // With a second spelling, release/2 and release-2 can each have a namespace.
    String alternative = prefix + label.replace('/', '_');
    for (String namespace : isDefault ? List.of(base, named) : List.of(named, alternative, base)) {
      ServedCommit commit = sources.servedCommit(namespace);
      if (commit != null && commit.refNames().contains(label)) {
        return new Match(namespace, !commit.isRefMissing());
      }
    }
    ServedCommit inBase = sources.servedCommit(base);
    boolean hasLabels = inBase != null && inBase.hasLabels();
    for (String branch : label.equals("main") ? List.of(label, "master") : List.of(label)) {
      String managed = SharedLabel.namespace(base, branch);
      // Labels that were copied from elsewhere have an owner without a source.
      ServedCommit commit = hasLabels || inBase == null ? sources.servedCommit(managed) : null;
      if (commit != null && commit.owner().equals(base) && commit.refNames().contains(label)) {
        return new Match(managed, commit.id() != null && !commit.isRefMissing());
      }
    }
    if (isDefault && (inBase == null || !inBase.isRefKnown())) {
      return new Match(base, true);
    }
    ServedCommit inNamed = sources.servedCommit(named);
    if (inNamed == null ? sources.existsWithoutSource(named) : !inNamed.isRefKnown()) {
      return new Match(named, true);
    }
    if (inBase != null && COMMIT_ID.matcher(label).matches()) {
      String id = inBase.id();
      return new Match(base, id != null && id.startsWith(label));
    }
    // A token for the base alone gets a 404 for a label that the base could serve, not a 403.
    return new Match(isDefault || hasLabels ? base : named, false);
  }
}
