package dev.muster.gitsource;

import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.Secrets;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.gitsource.git.Checkout;
import dev.muster.gitsource.git.Commit;
import dev.muster.gitsource.git.Exclusions;
import dev.muster.gitsource.git.GitClient;
import dev.muster.gitsource.git.GitClient.BranchStep;
import dev.muster.gitsource.git.MissingRefException;
import dev.muster.gitsource.git.Remote;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore.ObsoleteSyncException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * One fetch of a source's repositories. Until it is closed, other fetches may have to wait for its
 * memory. Blocks throughout.
 */
final class SourceFetch implements AutoCloseable {
  /** More commits than this between two syncs become one change. */
  private static final int HISTORY_DEPTH = 50;

  private static final Logger LOG = Logger.getLogger(SourceFetch.class);

  private final GitClient git;
  private final Credentials credentials;
  private final State state;
  private final SourceSettings settings;
  private final boolean isLabel;
  private final Source credentialHolder;
  private final Consumer<String> beforeDownload;

  /** The repositories whose download is more than one commit away from the last accepted one. */
  private final Set<SourceRepository> farAhead = new HashSet<>();

  private final Map<String, Commit> current;
  private GitClient.@Nullable Download download;

  /**
   * Prepares a fetch.
   *
   * @param beforeDownload receives the id of each commit that is about to be downloaded
   * @throws ObsoleteSyncException if the source is a label's, and its owner's settings have
   *     changed. The owner's credentials may be meant for another server then.
   */
  SourceFetch(
      GitClient git, Secrets secrets, State state, Source source, Consumer<String> beforeDownload) {
    Source.Definition definition = source.definition();
    this.git = git;
    this.beforeDownload = beforeDownload;
    this.credentials = new Credentials(secrets);
    this.state = state;
    this.settings = definition.settings();
    this.isLabel = !definition.owner().isEmpty();
    Source holder = isLabel ? Source.find(state, definition.owner()) : source;
    if (holder == null
        || (isLabel && !holder.settings().forLabel(settings.ref()).equals(settings))) {
      throw new ObsoleteSyncException();
    }
    this.credentialHolder = holder;
    this.current = SourceFiles.parts(source.status().latest());
  }

  /**
   * Downloads the commits of all repositories.
   *
   * @param latest the commit that the source has last accepted
   * @param skipsLatest whether to return null if every repository is still at that commit
   */
  @Nullable SourceFiles files(@Nullable Commit latest, boolean skipsLatest) throws IOException {
    Map<String, Commit> known = skipsLatest ? SourceFiles.parts(latest) : Map.of();
    Map<String, Checkout> checkouts = new HashMap<>();
    List<SourceRepository> unchanged = new ArrayList<>();
    boolean hasLostRef = false;
    for (SourceRepository repository : settings.allRepositories()) {
      try {
        if (!read(repository, known.get(repository.name()), checkouts)) {
          unchanged.add(repository);
        }
      } catch (IOException failure) {
        // A label needs to exist only in some of the repositories.
        if (!isLabel || !(failure.getCause() instanceof MissingRefException)) {
          throw failure;
        }
        hasLostRef |= known.containsKey(repository.name());
      }
    }
    if (checkouts.isEmpty() && unchanged.isEmpty()) {
      var missing = new MissingRefException(settings.ref());
      throw new IOException(missing.getMessage(), missing);
    }
    if (checkouts.isEmpty() && !hasLostRef) {
      return null;
    }
    for (SourceRepository repository : unchanged) {
      read(repository, null, checkouts);
    }
    return SourceFiles.of(settings, checkouts, latest);
  }

  /** Adds a repository's files to the checkouts. Returns false if it is at the known commit. */
  private boolean read(
      SourceRepository repository, @Nullable Commit known, Map<String, Checkout> into)
      throws IOException {
    close(); // A fetch that waits for memory while it holds some could wait forever.
    try {
      download =
          git.fetch(
              remote(repository), repository.ref(), repository.pin(), known, 1, beforeDownload);
      if (download == null) {
        return false;
      }
      Commit before = current.get(repository.name());
      if (before != null && !download.directlyFollows(before.id())) {
        farAhead.add(repository);
      }
      into.put(
          repository.name(),
          download.checkout(repository.folder(), new Exclusions(repository.exclude())));
    } catch (IOException failure) {
      throw naming(repository, failure);
    }
    requireWithinLimits(
        into.values().stream().flatMap(at -> at.files().values().stream()).toList());
    return true;
  }

  private static void requireWithinLimits(List<byte[]> files) throws IOException {
    if (files.size() > TransferLimits.FILES_MAX
        || files.stream().mapToLong(file -> file.length).sum()
            > TransferLimits.CONTENTS_BYTES_MAX) {
      throw new IOException(
          "Together, the repositories have more than %d files or %d bytes. Set 'folder' or 'exclude'."
              .formatted(TransferLimits.FILES_MAX, TransferLimits.CONTENTS_BYTES_MAX));
    }
  }

  /**
   * Returns the steps by which a repository got from the last accepted commit to a fetched one, or
   * nothing if they are unknown or only one. Downloads more of its history for that.
   */
  List<BranchStep> stepsTo(SourceRepository repository, Commit fetched) {
    Commit before = current.get(repository.name());
    if (before == null || !farAhead.contains(repository)) {
      return List.of();
    }
    close();
    try {
      download =
          git.fetch(
              remote(repository),
              repository.ref(),
              fetched.id(),
              null,
              HISTORY_DEPTH,
              beforeDownload);
      return Objects.requireNonNull(download).stepsSince(before.id());
    } catch (IOException failure) {
      LOG.warnf(
          "The commits up to %s become one change, because their history is unavailable. %s",
          fetched.id(), failure.getMessage());
      return List.of();
    }
  }

  /** Lists the branches and tags of each repository, by its name. */
  Map<String, GitClient.Refs> refs() throws IOException {
    Map<String, GitClient.Refs> refs = new LinkedHashMap<>();
    for (SourceRepository repository : settings.allRepositories()) {
      try {
        refs.put(repository.name(), git.list(remote(repository), repository.ref()));
      } catch (IOException failure) {
        throw naming(repository, failure);
      }
    }
    return refs;
  }

  private static IOException naming(SourceRepository repository, IOException failure) {
    return repository.name().isEmpty()
        ? failure
        : new IOException(
            "Repository '%s': %s".formatted(repository.name(), failure.getMessage()),
            failure.getCause());
  }

  private Remote remote(SourceRepository repository) {
    String credential =
        credentials.decryptIfSet(
            state,
            credentialHolder.namespace(),
            repository.credentialOwner(),
            credentialHolder.definition().credentialOf(repository));
    return new Remote(
        repository.gitUrl(),
        repository.username(),
        credential,
        repository.hostKeys(),
        repository.caCertificate());
  }

  @Override
  public void close() {
    if (download != null) {
      download.close();
      download = null;
    }
  }
}
