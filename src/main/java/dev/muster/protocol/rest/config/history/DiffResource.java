package dev.muster.protocol.rest.config.history;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.config.CharsetParam;
import dev.muster.protocol.rest.config.ItemChanges;
import dev.muster.protocol.rest.config.ItemPath;
import dev.muster.protocol.rest.openapi.RawBody;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.history.Diff;
import dev.muster.service.config.history.DiffService;
import dev.muster.service.config.history.DiffService.DiffOptions;
import dev.muster.service.config.history.HistoryService;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Uni;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/diff/{item:.+}")
@Tag(name = "Configuration")
public class DiffResource {
  private final DiffService diffs;

  DiffResource(DiffService diffs) {
    this.diffs = diffs;
  }

  public record DiffParams(
      @Parameter(description = "A release number, or 0 for no content. Default: the preceding one")
          @RestQuery
          @Min(HistoryService.RELEASE_MIN)
          @Nullable Long from,
      @Parameter(description = "The number of context lines around each change in `unified`")
          @RestQuery
          @Max(1_000)
          @DefaultValue("3")
          int context,
      @Parameter(description = "Includes a side-by-side diff in `rows`") @RestQuery boolean rows) {
    DiffOptions options() {
      return new DiffOptions(from, context, rows);
    }
  }

  @GET
  @Operation(
      operationId = "diffReleases",
      summary = "Compare two releases of an item",
      description =
          "`unified` is a unified diff, or null if either side is binary. `keys` lists changed"
              + " properties per document, or is null if either side is not structured.")
  public Uni<Versioned<Diff>> compare(
      @BeanParam ItemPath path,
      @Parameter(description = "A release number, or 0 for no content. Default: the latest one")
          @RestQuery
          @Min(HistoryService.RELEASE_MIN)
          @Nullable Long to,
      @BeanParam DiffParams diff,
      @BeanParam ReadParams read) {
    return diffs.compare(call(), path.key(), to, diff.options(), read.options());
  }

  @POST
  @Operation(
      operationId = "diffConfig",
      summary = "Preview and validate new content",
      description =
          "Compares the body with a release, by default the latest, without publishing it."
              + " `problems` lists syntax errors and schema violations.")
  @Performs(Action.READ)
  @RawBody
  public Uni<Versioned<Diff>> preview(
      @BeanParam ItemPath path,
      @BeanParam CharsetParam charset,
      @BeanParam DiffParams diff,
      @BeanParam ReadParams read) {
    Call call = call();
    ItemKey key = path.key();
    ReadOptions options = read.options();
    return ItemChanges.rawBody(key, charset)
        .flatMap(content -> diffs.preview(call, key, content, diff.options(), options));
  }
}
