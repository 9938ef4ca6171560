package dev.muster.gitsource;

import dev.muster.bridge.engine.RegionExport.Exported;
import dev.muster.config.JsonRecords;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.Backlog.FoundCommit;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.config.change.source.SourceTransfer;
import dev.muster.config.change.source.SourceTransfer.ServedRef;
import dev.muster.config.change.source.SourceTransfer.SourceCopy;
import dev.muster.config.secret.Credentials;
import dev.muster.error.MusterException;
import dev.muster.gitsource.git.Commit;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Copies a source with its progress, so that a promoted standby continues it. */
@Singleton
public class SourceCopies implements SourceTransfer {
  private final Credentials credentials;
  private final OutboundPolicy outbound;

  public SourceCopies(Credentials credentials, OutboundPolicy outbound) {
    this.credentials = credentials;
    this.outbound = outbound;
  }

  /** What {@link SourceCopy#progress} holds. It has no revisions or request numbers. */
  record Progress(
      SourceSettings settings,
      @Nullable Commit current,
      @Nullable Commit latest,
      List<PendingChange> changes,
      List<FoundCommit> commits) {}

  @Override
  public @Nullable Exported export(State state, String namespace) {
    Source source = Source.find(state, namespace);
    if (source == null || StandbyNodes.isSourceDormant(state, namespace)) {
      return null;
    }
    SourceProgress progress = SourceProgress.of(state, source);
    Source.Definition definition = source.definition();
    Commit latest = progress.status().latest();
    var portable =
        new Progress(
            definition.settings(),
            progress.current(),
            source.hasFingerprints(latest) ? latest : null,
            progress.backlog().withoutRollbackOrder().stream()
                .map(SourceCopies::withoutRequest)
                .toList(),
            progress.backlog().commits());
    ServedCommit served = ServedCommit.of(progress);
    var copy =
        new SourceCopy(
            JsonRecords.encode(portable).utf8(),
            source.fingerprints(latest).encode().utf8(),
            new ServedRef(
                Objects.requireNonNullElse(served.id(), ""),
                served.refNames(),
                served.hasLabels()));
    Map<String, String> encrypted = new HashMap<>();
    encrypted.put(Source.WEBHOOK_SECRET, definition.webhookSecret());
    for (SourceRepository repository : definition.settings().allRepositories()) {
      encrypted.put(repository.credentialOwner(), definition.credentialOf(repository));
    }
    return new Exported(
        copy,
        decrypting(state, namespace, Map.of(Source.KEY_OWNER, source.encryptedFingerprintKey())),
        decrypting(state, namespace, encrypted));
  }

  private Map<String, Supplier<String>> decrypting(
      State state, String namespace, Map<String, String> encrypted) {
    Map<String, Supplier<String>> plain = new TreeMap<>();
    encrypted.forEach((owner, text) -> {
      if (!text.isEmpty()) {
        plain.put(owner, () -> credentials.decrypt(state, namespace, owner, text));
      }
    });
    return plain;
  }

  /**
   * Returns a change as it is in a region that has neither its request nor its releases. One that
   * was under way starts again, and one that was stopped stays so.
   */
  private static PendingChange withoutRequest(PendingChange change) {
    Stage stage =
        switch (change.stage()) {
          case NEW, IN_REVIEW, ROLLING_OUT -> Stage.NEW;
          case HALTED, ABORTED -> Stage.ABORTED;
          case REJECTED -> Stage.REJECTED;
          case OVERRIDDEN, ROLLED_BACK -> Stage.OVERRIDDEN;
        };
    return PendingChange.of(change.items(), change.commits())
        .withStage(stage, 0, change.suspects())
        .withDeletesUnnamed(change.deletesUnnamed());
  }

  @Override
  public @Nullable String problem(SourceCopy copy) {
    Progress progress = read(copy);
    if (progress == null) {
      return "Its settings are not valid in this version.";
    }
    try {
      for (SourceRepository repository : progress.settings.allRepositories()) {
        outbound.checkHost(repository.field("url"), repository.gitUrl().host());
      }
      return null;
    } catch (MusterException rejected) {
      return rejected.detail();
    }
  }

  /** Returns the progress in a copy, or null if the other region has sent an invalid one. */
  private static @Nullable Progress read(SourceCopy copy) {
    try {
      Progress sent = JsonRecords.decode(Bytes.utf8(copy.progress()), Progress.class);
      sent.settings.validate();
      Fingerprints.decode(Bytes.utf8(copy.fingerprints()));
      for (Commit commit : Stream.of(sent.current, sent.latest).filter(Objects::nonNull).toList()) {
        SourceSettings.require(
            (commit.id() + commit.tree()).matches("[0-9a-f]{1,256}"), "has an invalid commit");
      }
      return new Progress(
          sent.settings,
          sent.current,
          sent.latest,
          sent.changes.stream()
              .filter(change -> !change.items().isEmpty())
              .map(SourceCopies::withoutRequest)
              .toList(),
          List.copyOf(sent.commits));
    } catch (RuntimeException invalid) {
      return null;
    }
  }

  @Override
  public List<Change> activate(
      State state,
      String namespace,
      SourceCopy copy,
      Map<String, String> encrypted,
      boolean withLabels,
      Set<String> behind) {
    Progress progress = read(copy);
    if (progress == null) {
      return List.of();
    }
    Source before = Source.find(state, namespace);
    SourceSettings settings = withLabels ? progress.settings : progress.settings.withoutLabels();
    List<Change> changes = new ArrayList<>();
    if (before != null) {
      changes.add(new Change.DeleteSubtree(before.path()));
    }
    changes.add(new Change.Ensure(NamespaceNodes.SOURCES, NodeLifetime.persistent()));
    changes.add(Source.putDefinition(namespace, definition(settings, encrypted, before)));
    changes.addAll(
        Source.putCopiedProgress(
            namespace,
            SourceStatus.of(progress.current, progress.latest, List.of()),
            backlog(progress, behind, state.revision()),
            Fingerprints.decode(Bytes.utf8(copy.fingerprints())),
            encrypted.getOrDefault(Source.KEY_OWNER, "")));
    changes.add(Source.putTrigger(namespace, false));
    return Collections.unmodifiableList(changes);
  }

  /** A former primary keeps its own credentials if it got none, and the settings are its own. */
  private static Source.Definition definition(
      SourceSettings settings, Map<String, String> encrypted, @Nullable Source before) {
    if (before != null
        && before.settings().equals(settings)
        && encrypted.keySet().stream()
            .noneMatch(owner -> owner.startsWith("source/") && !owner.equals(Source.KEY_OWNER))) {
      return before.definition();
    }
    Map<String, String> byRepository = new TreeMap<>();
    settings
        .allRepositories()
        .forEach(
            at -> byRepository.put(at.name(), encrypted.getOrDefault(at.credentialOwner(), "")));
    String first = Objects.requireNonNull(byRepository.remove(""));
    return new Source.Definition(
        settings, first, encrypted.getOrDefault(Source.WEBHOOK_SECRET, ""), byRepository, "");
  }

  /** Items that are behind count as stopped, so that no commit publishes a part of their change. */
  private static Backlog backlog(Progress progress, Set<String> behind, long revision) {
    List<PendingChange> changes = new ArrayList<>(progress.changes);
    Set<String> missing = new HashSet<>(behind);
    changes.forEach(change -> missing.removeAll(change.items()));
    if (!missing.isEmpty()) {
      changes.add(PendingChange.of(missing, List.of()).withStage(Stage.ABORTED, 0, List.of()));
    }
    // Arrivals are only compared with each other, and no sync in this cluster has a negative one.
    List<FoundCommit> commits =
        progress.commits.stream()
            .map(at ->
                new FoundCommit(
                    at.commit(),
                    -Math.abs(at.arrival()),
                    at.published() > 0 ? revision : at.published()))
            .toList();
    return new Backlog(changes, commits, revision, true);
  }
}
