package dev.muster.gitsource.service;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.Overtaking;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.harm.RefusedHarm;
import dev.muster.config.history.Origin;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.gitsource.Disclosure;
import dev.muster.gitsource.LabelNamespaces;
import dev.muster.gitsource.Source;
import dev.muster.gitsource.SourceProgress;
import dev.muster.gitsource.SourceRepository;
import dev.muster.gitsource.SourceSettings;
import dev.muster.gitsource.SourceStatus;
import dev.muster.gitsource.git.Commit;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import dev.muster.store.core.State;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A source's settings and status. It tells which credentials are set, never their values. */
public record GitSource(
    String namespace,
    String url,
    String ref,
    String folder,
    String into,
    int intervalSeconds,
    String username,
    String hostKeys,
    String caCertificate,
    boolean hasCredential,
    boolean hasWebhookSecret,
    @Nullable PlannedRollout rollout,
    String pin,
    List<String> exclude,
    List<String> charset,
    List<FurtherRepository> repositories,
    List<String> labels,
    int labelsMax,
    boolean overtaking,
    List<ServedLabel> servedLabels,
    @Nullable String owner,
    String state,
    @Nullable SourceCommit commit,
    @Nullable SourceCommit proposed,
    @Nullable Long request,
    @Nullable SourceError error,
    @Nullable String followed,
    List<UnpublishedChange> changes,
    List<String> warnings,
    int driftCount,
    List<DriftedItem> drift,
    long revision) {
  public static final int DRIFT_LISTED_MAX = 200;
  private static final int CHANGES_LISTED_MAX = 200;
  private static final int CHANGE_ITEMS_LISTED_MAX = 20;

  public record SourceCommit(String id, String author, String subject, String time) {
    static @Nullable SourceCommit of(@Nullable Commit commit) {
      return commit == null
          ? null
          : new SourceCommit(
              commit.id(), commit.author(), commit.subject(), timestamp(commit.timeMillis()));
    }
  }

  public record SourceError(
      String message,
      @Nullable SourceCommit commit,
      List<SourceStatus.FileProblem> problems,
      @Nullable List<RefusedHarm> harms,
      String since) {
    static SourceError of(SourceStatus.Failure failure, List<RefusedHarm> harms) {
      return new SourceError(
          failure.message(),
          SourceCommit.of(failure.commit()),
          failure.problems(),
          harms.isEmpty() ? null : harms,
          timestamp(failure.sinceMillis()));
    }
  }

  public record FurtherRepository(
      @JsonUnwrapped SourceRepository repository,
      boolean hasCredential,
      @Nullable SourceCommit commit) {
    static FurtherRepository of(
        SourceRepository repository, Source.Definition definition, @Nullable Commit current) {
      Map<String, Commit> parts = current == null ? null : current.parts();
      return new FurtherRepository(
          repository,
          !definition.credentialOf(repository).isEmpty(),
          SourceCommit.of(parts == null ? null : parts.get(repository.name())));
    }
  }

  public record ServedLabel(
      String label, String namespace, String state, @Nullable String fetched) {
    static ServedLabel of(State state, Source source) {
      Commit latest = source.status().latest();
      return new ServedLabel(
          source.settings().ref(),
          source.namespace(),
          SourceProgress.of(state, source).phase().text(),
          latest == null ? null : latest.id());
    }
  }

  /** Commits that clients do not get, as one change. */
  public record UnpublishedChange(
      String state,
      List<Origin.GitCommit> commits,
      List<String> items,
      int itemCount,
      @Nullable Long request,
      @Nullable String reason,
      List<String> overtakes) {
    static UnpublishedChange of(
        SourceProgress progress, PendingChange change, Disclosure disclosure) {
      State state = progress.state();
      ChangeRollout rollout =
          change.stage() == PendingChange.Stage.ROLLING_OUT
              ? ChangeRollout.find(state, progress.source().namespace(), change.items().first())
              : null;
      List<String> items = listed(change.items(), disclosure);

      return new UnpublishedChange(
          change.state(),
          items.isEmpty() ? List.of() : progress.backlog().commitsOf(change),
          items,
          change.items().size(),
          change.request() == 0 ? null : change.request(),
          rollout != null && rollout.plan().isWaiting() && !items.isEmpty()
              ? disclosure.redaction().apply(rollout.plan().reason())
              : disclosure.reason(change),
          rollout == null || items.isEmpty()
              ? List.of()
              : listed(new Overtaking(state, rollout).overtaken(state).values(), disclosure));
    }

    private static List<String> listed(Collection<String> items, Disclosure disclosure) {
      return items.stream()
          .filter(disclosure.mayRead())
          .distinct()
          .limit(CHANGE_ITEMS_LISTED_MAX)
          .toList();
    }
  }

  public record DriftedItem(String item, String change) {}

  /**
   * Describes a source. Finding its drift can be slow.
   *
   * @param commit limits the state, request, error and changes to those of its push
   */
  static GitSource of(State state, Source source, Disclosure disclosure, @Nullable String commit) {
    Source.Definition definition = source.definition();
    SourceSettings settings = definition.settings();
    SourceSettings.Canary canary = settings.canary();
    SourceProgress whole = SourceProgress.of(state, source);
    SourceProgress progress = commit == null ? whole : whole.ofPush(commit);
    Backlog.FoundCommit followed = commit == null ? null : whole.findCommit(commit);
    PendingChange leading = progress.leadingChange();
    SourceStatus status = progress.status();
    SourceStatus.Proposal proposal = status.proposal();
    long request =
        followed != null
            ? (leading == null ? 0 : leading.request())
            : proposal == null ? 0 : proposal.request();
    SourceStatus.Failure failure = disclosure.failure(progress);
    var drift = whole.drift(state);
    if (SharedLabel.find(state, source.namespace()) != null) {
      drift.clear(); // Nobody can edit its items.
    }
    drift.keySet().removeIf(settings.excludedItems());
    return new GitSource(
        source.namespace(),
        settings.url(),
        settings.ref(),
        settings.folder(),
        settings.into(),
        settings.intervalSeconds(),
        settings.username(),
        settings.hostKeys(),
        settings.caCertificate(),
        !definition.credential().isEmpty(),
        !definition.webhookSecret().isEmpty(),
        canary == null ? null : PlannedRollout.of(canary.toPlan()),
        settings.pin(),
        settings.exclude(),
        settings.charsetRules(),
        settings.repositories().stream()
            .map(at -> FurtherRepository.of(at, definition, status.current()))
            .toList(),
        settings.labels(),
        settings.labelsMax(),
        settings.allowsOvertaking(),
        LabelNamespaces.find(state, source.namespace()).values().stream()
            .map(label -> ServedLabel.of(state, label))
            .toList(),
        definition.owner().isEmpty() ? null : definition.owner(),
        progress.phase().text(),
        SourceCommit.of(status.current()),
        proposal == null ? null : SourceCommit.of(proposal.commit()),
        request == 0 ? null : request,
        failure == null ? null : SourceError.of(failure, disclosure.harms(progress)),
        followed == null ? null : followed.commit().id(),
        progress.backlog().changes().stream()
            .limit(CHANGES_LISTED_MAX)
            .map(change -> UnpublishedChange.of(whole, change, disclosure))
            .toList(),
        disclosure.readsAll()
            ? Stream.concat(
                    LabelNamespaces.warnings(state, source).stream(), progress.warnings().stream())
                .toList()
            : List.of(),
        drift.size(),
        drift.entrySet().stream()
            .filter(at -> disclosure.mayRead().test(at.getKey()))
            .limit(DRIFT_LISTED_MAX)
            .map(at -> new DriftedItem(at.getKey(), at.getValue().name().toLowerCase(Locale.ROOT)))
            .toList(),
        source.revision());
  }

  private static String timestamp(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }
}
