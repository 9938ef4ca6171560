package dev.muster.protocol.rest.config.effective;

import dev.muster.config.Outcome;
import dev.muster.config.effective.Effective;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.EffectiveDiff;
import dev.muster.config.effective.EffectiveException;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.Viewer;
import dev.muster.config.item.Configs;
import dev.muster.config.item.ItemMetadata;
import dev.muster.core.State;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.Reads;
import dev.muster.protocol.rest.config.ConfigItemResource.Named;
import dev.muster.protocol.rest.config.Contents;
import dev.muster.service.ErrorCode;
import dev.muster.service.Errors;
import dev.muster.service.RequestLimits;
import dev.muster.service.ServiceException;
import dev.muster.service.Workers;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** What an application is configured with, merged from all items that apply to it. */
@Path("/api/v1/namespaces/{namespace}/effective/{app:.+}")
@Tag(name = "Configuration")
@Produces(MediaType.APPLICATION_JSON)
public class EffectiveResource {
  private final Configs items;
  private final EffectiveConfigs configs;
  private final EffectivePolls polls;
  private final Reads reads;

  private final Contents contents;

  EffectiveResource(
      Configs items,
      EffectiveConfigs configs,
      EffectivePolls polls,
      Reads reads,
      Contents contents) {
    this.contents = contents;
    this.items = items;
    this.configs = configs;
    this.polls = polls;
    this.reads = reads;
  }

  @GET
  @Operation(
      operationId = "getEffective",
      summary = "Get an application's effective configuration",
      description =
          "Merges the application's layers and resolves references. Supports long polling. A client that sends `Muster-Client` takes part in rollouts. See docs/effective-configuration.md.")
  @Parameter(
      name = EffectiveQuestion.ROLLOUTS,
      in = ParameterIn.QUERY,
      description = "`false` returns published content only, even to a canary client",
      schema = @Schema(type = SchemaType.BOOLEAN))
  @APIResponse(
      responseCode = "200",
      description = "The configuration",
      content = @Content(schema = @Schema(implementation = EffectiveJson.Configuration.class)))
  @APIResponse(responseCode = "422", description = "The layers cannot be merged")
  public Uni<HttpResult> get(@Context RoutingContext context) {
    return polls.get(context, EffectiveQuestion.of(context, false));
  }

  @POST
  @Operation(
      operationId = "previewEffective",
      summary = "Preview the effective configuration after changes, without writing them")
  @Parameter(
      name = EffectiveQuestion.DIFF,
      in = ParameterIn.QUERY,
      description = "Lists the changed keys with their old and new values. Requires `as=json`",
      schema = @Schema(type = SchemaType.BOOLEAN))
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = PreviewBody.class)))
  @APIResponse(
      responseCode = "200",
      description = "The resulting configuration",
      content = @Content(schema = @Schema(implementation = EffectiveJson.Configuration.class)))
  @APIResponse(responseCode = "422", description = "The changed layers cannot be merged")
  public Uni<HttpResult> preview(@Context RoutingContext context) {
    EffectiveQuestion question = EffectiveQuestion.of(context, true);
    Viewer viewer =
        item -> contents.mayReveal(context, new Named(question.client().namespace(), item));
    return Bodies.json(context, PreviewBody.class, RequestLimits.BODY_BYTES_MAX)
        .flatMap(
            body ->
                reads
                    .state(context, question.query())
                    .flatMap(
                        state -> Workers.run(true, () -> preview(state, question, body, viewer))));
  }

  private HttpResult preview(
      State state, EffectiveQuestion question, PreviewBody body, Viewer viewer) {
    String namespace = question.client().namespace();
    ConfigProblems.demand(state, namespace);
    List<Preview.Edit> edits = body.edits();
    edits.forEach(edit -> demandPublishable(state, namespace, edit));
    Preview.Outcome tried = Preview.of(state, namespace, edits);
    if (tried.unknown() == null && tried.refused() == null && body.appNamedLayers() != null) {
      tried = Preview.withAppNamedLayers(tried.state(), namespace, body.appNamedLayers());
    }
    if (tried.unknown() != null) {
      throw new ServiceException(
              ErrorCode.UNKNOWN_ITEM,
              "Cannot delete item '" + tried.unknown() + "': it does not exist.")
          .with("item", tried.unknown())
          .at(state);
    }
    if (tried.refused() != null) {
      throw Errors.of(tried.refused()).at(state);
    }
    Effective after;
    try {
      after =
          EffectiveConfigs.merge(
              question.requireComplete(
                  configs.layersOnce(tried.state(), question.client(), viewer)),
              question.resolve());
    } catch (EffectiveException e) {
      throw EffectiveProblems.of(e, state);
    }
    if (question.form() != EffectiveQuestion.Form.JSON) {
      return question
          .response(question.encode(after, state.revision()))
          .withRevision(state.revision());
    }
    EffectiveJson.Configuration shown =
        EffectiveJson.of(question.client(), after, state.revision());
    return HttpResult.of(200, state)
        .withJson(question.diff() ? compared(state, question, viewer, after, shown) : shown);
  }

  private void demandPublishable(State state, String namespace, Preview.Edit edit) {
    if (edit.content() != null) {
      Outcome.Refused refused =
          items.fault(state, namespace, edit.item(), edit.content(), ItemMetadata.NONE);
      if (refused != null) {
        throw ConfigProblems.of(refused, edit.item()).at(state);
      }
    }
  }

  private EffectiveJson.Configuration compared(
      State state,
      EffectiveQuestion question,
      Viewer viewer,
      Effective after,
      EffectiveJson.Configuration shown) {
    try {
      Effective before =
          EffectiveConfigs.merge(
              configs.layers(state, question.client(), viewer), question.resolve());
      return EffectiveJson.with(
          shown, EffectiveDiff.between(before, after), null, state.revision());
    } catch (EffectiveException refused) {
      return EffectiveJson.with(shown, null, refused.detail(), state.revision());
    }
  }
}
