package dev.muster.cli.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.wait.WaitOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that turn a write into a dry run, a change request or a canary. */
public final class PlanOptions {
  public static final String REVIEW = "Open a change request instead of publishing.";

  @Option(
      names = "--dry-run",
      description = "Show the plan without applying it. Exits with 3 if the real run would fail.")
  public boolean dryRun;

  @Option(names = "--review", description = REVIEW)
  boolean review;

  @Option(
      names = "--review-if-required",
      description = "Open a change request if the namespace requires approvals.")
  boolean reviewIfRequired;

  @Option(
      names = "--steps",
      description =
          "Open a change request with a canary, in steps such as 5:10m,25:1h,100. 'none' declines the namespace's default.")
  @Nullable String steps;

  @Option(names = "--where", description = "Limit the canary to client labels, as in zone=a.")
  @Nullable String where;

  @Option(names = "--if-revision", description = "Require the revision that a dry run printed.")
  @Nullable Long revision;

  @Mixin AllowOption allow = new AllowOption();

  @Mixin CheckOptions checks = new CheckOptions();

  @Mixin public WaitOptions wait = new WaitOptions();

  /** Returns the options of a command that declares only these. */
  public static PlanOptions of(
      boolean dryRun,
      boolean review,
      @Nullable String steps,
      @Nullable String bake,
      AllowOption allow,
      WaitOptions wait) {
    var options = new PlanOptions();
    options.dryRun = dryRun;
    options.review = review;
    options.steps = steps;
    options.checks.bake = bake;
    options.allow = allow;
    options.wait = wait;
    return options;
  }

  /** Returns whether any of the options can lead to a change request. */
  public boolean mayOpenRequest() {
    return review || reviewIfRequired || (steps != null && !steps.equals("none"));
  }

  public boolean hasCanaryOptions() {
    return steps != null || where != null || checks.isAnySet();
  }

  /** Adds the options that are set. */
  public ApiRequest applyTo(ApiRequest request, boolean preview) {
    return checks
        .applyTo(allow.applyTo(request))
        .param("dryRun", preview ? true : null)
        .param("diff", preview ? true : null)
        .param("review", review ? "always" : reviewIfRequired ? "auto" : null)
        .param("steps", steps)
        .param("where", where)
        .ifMatch(revision)
        .timeout(Duration.ofMinutes(10));
  }

  /** Sends a write with these options. */
  public JsonNode send(ApiClient api, ApiRequest request) {
    return sendReviewable(api, applyTo(request, dryRun));
  }

  /**
   * Sends a write, prints its result, and waits for the change request that it opens if the options
   * say so. Returns the exit code.
   */
  public int run(ConnectionOptions connection, Terminal terminal, ApiRequest request)
      throws IOException {
    return run(connection, terminal, request, published -> {});
  }

  private int run(
      ConnectionOptions connection, Terminal terminal, ApiRequest request, LongConsumer onPublished)
      throws IOException {
    var response = exchange(connection.open(), applyTo(request, dryRun));
    JsonNode transfer = ApiClient.json(response);
    int exitCode = PlanText.print(terminal, transfer);
    String tag = response.headers().firstValue("ETag").orElse("").replaceAll("\\D", "");
    if (dryRun && exitCode == 0 && !terminal.json && !tag.isEmpty()) {
      terminal.note("To apply only this plan, add --if-revision " + tag + ".");
    }
    if (transfer.hasNonNull("request")) {
      return wait.forRequest(connection, terminal, transfer.path("request").asLong());
    }
    if (dryRun || exitCode != 0) {
      return exitCode;
    }
    if (transfer.path("steps").size() <= transfer.path("unchanged").asInt()) {
      return wait.forNoChange(connection, terminal);
    }
    OptionalLong published = response.headers().firstValueAsLong("Muster-Revision");
    published.ifPresent(onPublished);
    return wait.followUp.isAnySet()
        ? wait.forRevision(connection, terminal, published.orElseThrow())
        : 0;
  }

  /** Like {@link #run}, but shows the {@link LossNotice} before anything reaches a client. */
  public int runWithNotice(ConnectionOptions connection, Terminal terminal, ApiRequest request)
      throws IOException {
    if (!dryRun && !review && !allow.isSet()) {
      LossNotice.show(connection.open(), terminal, applyTo(request.copy(), true));
    }
    return run(connection, terminal, request);
  }

  /** Like {@link #runWithNotice}, for a rollback to a point. Also says how to undo it. */
  public int runRollback(ConnectionOptions connection, Terminal terminal, ApiRequest request)
      throws IOException {
    if (!dryRun && !review && !allow.isSet()) {
      LossNotice.showForRollback(connection.open(), terminal, applyTo(request.copy(), true));
    }
    return run(
        connection,
        terminal,
        request,
        published -> {
          if (!terminal.json) {
            terminal.note("To undo this rollback, run it again with --to " + (published - 1) + ".");
          }
        });
  }

  /** Sends the write of a command that has {@code --review}, which a rejection then suggests. */
  public static JsonNode sendReviewable(ApiClient api, ApiRequest request) {
    return ApiClient.json(exchange(api, request));
  }

  private static HttpResponse<InputStream> exchange(ApiClient api, ApiRequest request) {
    try {
      return api.send(request);
    } catch (CliException failure) {
      if (failure.hasCode("review-needed") && failure.problem() instanceof ObjectNode problem) {
        throw new CliException(problem.put("detail", PlanText.detail(problem)));
      }
      throw failure;
    }
  }
}
