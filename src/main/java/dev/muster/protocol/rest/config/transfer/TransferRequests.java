package dev.muster.protocol.rest.config.transfer;

import dev.muster.config.Namespaces;
import dev.muster.config.Outcome;
import dev.muster.config.effective.Applications;
import dev.muster.config.item.Content;
import dev.muster.config.item.ContentDiff;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.Plan;
import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.Transfers;
import dev.muster.core.State;
import dev.muster.format.diff.TextDiff;
import dev.muster.ledger.Ledger;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.config.Contents;
import dev.muster.protocol.rest.config.PublishWarnings;
import dev.muster.service.ConcurrencyLimit;
import dev.muster.service.ErrorCode;
import dev.muster.service.RequestLimits;
import dev.muster.service.ServiceException;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What imports and copies share: a plan, what it would do, and doing it; a few at once. */
@Singleton
public final class TransferRequests {
  public static final String MODE = "mode";
  public static final String DRY_RUN = "dryRun";
  public static final String DIFF = "diff";

  /** Each may hold an archive and what is in it. */
  private final ConcurrencyLimit atOnce =
      new ConcurrencyLimit(
          RequestLimits.TRANSFERS_AT_ONCE_MAX,
          ErrorCode.TOO_MANY_TRANSFERS,
          "imports, exports and copies");

  private final Transfers transfers;
  private final Ledger ledger;
  private final PublishWarnings warnings;

  TransferRequests(Transfers transfers, Ledger ledger, PublishWarnings warnings) {
    this.warnings = warnings;
    this.transfers = transfers;
    this.ledger = ledger;
  }

  /**
   * One item.
   *
   * @param result absent in a dry run, and for what did not change
   * @param secret true if the item is stored as a secret; its diff is never returned
   */
  public record Step(
      String name,
      String action,
      @Nullable String result,
      @Nullable Long revision,
      @Nullable String problem,
      @Nullable String unified,
      @Nullable Boolean secret) {}

  /** A file that is no item. */
  public record SkippedFile(String file, String why) {}

  /** What was done, or would be. */
  public record Transfer(
      String namespace,
      boolean dryRun,
      String origin,
      int created,
      int replaced,
      int deleted,
      int unchanged,
      List<Step> steps,
      List<SkippedFile> skipped,
      List<String> warnings) {}

  /** How it shall be done. */
  record Wish(
      RoutingContext context,
      String namespace,
      Plan.Mode mode,
      boolean dryRun,
      boolean diff,
      Publication publication,
      EntityTag.Condition condition) {
    static Wish of(RoutingContext context, Query query, String namespace) {
      String mode = query.text(MODE, "merge");
      if (!mode.equals("merge") && !mode.equals("mirror")) {
        throw ServiceException.invalidParameter(MODE, "must be merge or mirror");
      }
      EntityTag.Condition condition = EntityTag.condition(context);
      if (condition instanceof EntityTag.Condition.Absent) {
        throw new ServiceException(
            ErrorCode.INVALID_HEADER,
            "If-None-Match is not supported here. Send If-Match with the ETag of a dry run.");
      }
      return new Wish(
          context,
          namespace,
          Plan.Mode.valueOf(mode.toUpperCase(Locale.ROOT)),
          query.flag(DRY_RUN),
          query.flag(DIFF),
          ConfigProblems.publication(context, query),
          condition);
    }

    /** Says where it comes from if the client does not say why. */
    Publication publication(Bundle bundle) {
      return publication.message().isEmpty() && !bundle.origin().isEmpty()
          ? new Publication(publication.author(), "from " + bundle.origin())
          : publication;
    }
  }

  static long revision(State state, String namespace) {
    return state.tree().subtreeRevision(Namespaces.configs(namespace));
  }

  Uni<HttpResult> transfer(
      Wish wish, String prefix, Function<State, Bundle> source, Function<State, Long> tag) {
    return Uni.createFrom()
        .completionStage(ledger::fresh)
        .flatMap(
            state -> {
              ConfigProblems.demand(state, wish.namespace);
              long etag = tag.apply(state);
              if (wish.condition instanceof EntityTag.Condition.Revision wanted
                  && wanted.revision() != etag) {
                throw new ServiceException(
                        ErrorCode.REVISION_CONFLICT,
                        "Items have changed since revision "
                            + wanted.revision()
                            + ". Repeat the dry run.")
                    .with("actual", etag)
                    .at(state);
              }
              return onWorker(() -> planned(state, wish, prefix, source.apply(state)))
                  .flatMap(
                      planned -> wish.dryRun ? told(state, etag, planned) : done(state, planned));
            });
  }

  /** A plan that can be done. */
  private record Planned(Wish wish, Bundle bundle, Plan plan, List<Step> steps) {}

  private Planned planned(State state, Wish wish, String prefix, Bundle bundle) {
    Plan plan = reading(() -> transfers.plan(state, wish.namespace, prefix, bundle, wish.mode));
    List<Step> steps = new ArrayList<>();
    Diffs diffs = new Diffs(wish.diff ? RequestLimits.TRANSFER_DIFF_CHARS_MAX : 0);
    for (Plan.Step step : plan.steps()) {
      String unified = diffs.next(step);
      steps.add(
          new Step(
              step.name(),
              lower(step.action()),
              null,
              null,
              null,
              unified,
              Contents.mark(step.isSecret())));
    }
    return new Planned(wish, bundle, plan, steps);
  }

  /** What changes in texts, until it is more than one answer may hold. */
  private static final class Diffs {
    private int charsLeft;

    Diffs(int charsMax) {
      charsLeft = charsMax;
    }

    /** Absent for bytes, for what does not change, and from the first one on that is too much. */
    @Nullable String next(Plan.Step step) {
      if (charsLeft == 0 || step.action() == Plan.Action.UNCHANGED) {
        return null;
      }
      String unified = unified(step);
      if (unified == null) {
        return null;
      }
      if (unified.length() > charsLeft) {
        charsLeft = 0; // one item's is hardly as long as all may be: the rest would not fit either
        return null;
      }
      charsLeft -= unified.length();
      return unified;
    }

    private static @Nullable String unified(Plan.Step step) {
      Bundle.Item after = step.after();
      Content before = step.before() == null ? null : Content.of(step.before());
      if (step.isSecret()) {
        return null;
      }
      TextDiff lines = ContentDiff.lines(before, after == null ? null : after.content());
      return lines == null
          ? null
          : lines.unified(
              step.before() == null ? "/dev/null" : step.name(),
              after == null ? "/dev/null" : step.name(),
              3);
    }
  }

  private static Uni<HttpResult> told(State state, long etag, Planned planned) {
    return Uni.createFrom()
        .item(
            () ->
                HttpResult.of(200, state)
                    .withEtag(etag)
                    .withJson(transfer(planned, planned.steps, true, List.of())));
  }

  private Uni<HttpResult> done(State state, Planned planned) {
    Wish wish = planned.wish;
    Outcome.Refused refused = ChangeRule.refusal(state, wish.namespace);
    if (refused != null) { // each item would be, one by one
      throw ConfigProblems.of(refused).at(state);
    }
    return Uni.createFrom()
        .completionStage(
            () -> transfers.run(wish.namespace, planned.plan, wish.publication(planned.bundle)))
        .flatMap(outcomes -> onWorker(() -> done(planned, outcomes)));
  }

  private HttpResult done(Planned planned, List<Transfers.Done> outcomes) {
    List<Step> steps = new ArrayList<>();
    int next = 0;
    int refused = 0;
    for (int i = 0; i < planned.steps.size(); i++) {
      Step step = planned.steps.get(i);
      if (planned.plan.steps().get(i).action() == Plan.Action.UNCHANGED) {
        steps.add(step);
        continue;
      }
      Outcome outcome = outcomes.get(next++).outcome();
      refused += outcome instanceof Outcome.Refused ? 1 : 0;
      steps.add(done(step, outcome));
    }
    State state = ledger.local();
    Set<String> items = steps.stream().map(Step::name).collect(Collectors.toSet());
    Transfer transfer =
        transfer(
            planned,
            steps,
            false,
            warnings.find(planned.wish.context, state, planned.wish.namespace, items));
    if (refused > 0) {
      throw new ServiceException(
              ErrorCode.INCOMPLETE_TRANSFER,
              refused
                  + " of "
                  + outcomes.size()
                  + " items were not written. Repeat the request to write the rest.")
          .with("transfer", transfer)
          .at(state);
    }
    return HttpResult.of(200, state).withJson(transfer);
  }

  private static Step done(Step step, Outcome outcome) {
    String result = "refused";
    Long revision = null;
    String problem = null;
    if (outcome instanceof Outcome.Written written) {
      result = ConfigProblems.result(written);
      revision = written.stat().modifiedRevision();
    } else if (outcome instanceof Outcome.Deleted deleted) {
      result = "deleted";
      revision = deleted.revision();
    } else if (outcome instanceof Outcome.Refused refused) {
      problem = refused.detail();
    }
    return new Step(step.name, step.action, result, revision, problem, step.unified, step.secret);
  }

  private static Transfer transfer(
      Planned planned, List<Step> steps, boolean dryRun, List<String> mergeWarnings) {
    return new Transfer(
        planned.wish.namespace,
        dryRun,
        planned.bundle.origin(),
        count(planned.plan, Plan.Action.CREATE),
        count(planned.plan, Plan.Action.REPLACE),
        count(planned.plan, Plan.Action.DELETE),
        count(planned.plan, Plan.Action.UNCHANGED),
        steps,
        planned.bundle.skipped().stream()
            .map(skipped -> new SkippedFile(skipped.file(), skipped.why()))
            .toList(),
        Stream.of(
                planned.bundle.warnings(),
                planned.plan.warnings(),
                misplaced(planned.plan),
                mergeWarnings)
            .flatMap(List::stream)
            .toList());
  }

  private static List<String> misplaced(Plan plan) {
    return plan.steps().stream()
        .filter(step -> step.action() == Plan.Action.CREATE)
        .map(Plan.Step::name)
        .filter(Applications::isMisplaced)
        .limit(1)
        .map(
            item ->
                "Files such as '"
                    + item
                    + "' are not layers of any application. Import their folder with root=FOLDER,"
                    + " or name them in muster.include.")
        .toList();
  }

  private static int count(Plan plan, Plan.Action action) {
    return (int) plan.steps().stream().filter(step -> step.action() == action).count();
  }

  /** Refuses what is one too many. */
  Uni<HttpResult> inTurn(Supplier<Uni<HttpResult>> work) {
    return atOnce.run(work);
  }

  static <T> Uni<T> onWorker(Supplier<T> work) {
    return Uni.createFrom().item(work).runSubscriptionOn(Infrastructure.getDefaultWorkerPool());
  }

  static <T> T reading(Supplier<T> work) {
    try {
      return work.get();
    } catch (TransferException invalid) {
      int others = invalid.problems().size() - 1;
      throw new ServiceException(
              ErrorCode.INVALID_ARCHIVE,
              invalid.problems().get(0) + (others == 0 ? "" : " (and " + others + " more)"))
          .with("problems", invalid.problems());
    }
  }

  private static String lower(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
