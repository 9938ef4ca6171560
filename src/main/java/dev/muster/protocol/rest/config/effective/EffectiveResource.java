package dev.muster.protocol.rest.config.effective;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.error.MusterException;
import dev.muster.format.edit.PropertyForm;
import dev.muster.format.json.Json;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.CountsHeader;
import dev.muster.protocol.rest.binding.CurrentRequest;
import dev.muster.protocol.rest.binding.MaxBytes;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.binding.Watchable;
import dev.muster.protocol.rest.config.ConfigHttp;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.config.effective.AppQuery;
import dev.muster.service.config.effective.ConfigServerSettings;
import dev.muster.service.config.effective.Configuration;
import dev.muster.service.config.effective.EffectiveRead;
import dev.muster.service.config.effective.EffectiveService;
import dev.muster.service.config.effective.EffectiveService.Resolved;
import dev.muster.service.config.effective.Encoding;
import dev.muster.service.config.effective.SpringConfiguration;
import dev.muster.service.watch.Read;
import dev.muster.store.core.Bytes;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.headers.Header;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.media.SchemaProperty;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;

/** Serves an application's effective configuration, merged from all items that apply to it. */
@Path("/api/v1/namespaces/{namespace}/effective/{app:.+}")
@Tag(name = "Configuration")
public class EffectiveResource {
  private static final String WARNING = "Muster-Warning";

  private final EffectiveService configs;

  private final CountsHeader counts;
  private final ConfigServerSettings spring;

  EffectiveResource(EffectiveService configs, CountsHeader counts, ConfigServerSettings spring) {

    this.configs = configs;

    this.counts = counts;
    this.spring = spring;
  }

  /** Documents the response to {@code as=flat}. */
  @Schema(type = SchemaType.OBJECT, additionalProperties = String.class)
  interface FlatConfiguration {}

  @GET
  @Operation(
      operationId = "getEffective",
      summary = "Get an application's effective configuration",
      description =
          "Merges the application's layers and resolves references. Supports long polling. A client that sends `Muster-Client` takes part in rollouts. See docs/guides/effective-configuration.md.")
  @Accepts({
    ApiHeader.CLIENT_NAME,
    ApiHeader.CLIENT_LABELS,
    ApiHeader.REQUEST_COUNTS,
    ApiHeader.SOURCE_COUNTS
  })
  @APIResponse(
      responseCode = "200",
      description = "The configuration",
      headers =
          @Header(
              name = WARNING,
              description = "Says so, in every format, if the application has no item of its own",
              schema = @Schema(type = SchemaType.STRING)),
      content = {
        @Content(
            mediaType = HttpResult.JSON,
            schema =
                @Schema(
                    oneOf = {
                      Configuration.class,
                      FlatConfiguration.class,
                      SpringConfiguration.class
                    },
                    // With these repeated, a generated client can read them without narrowing.
                    type = SchemaType.OBJECT,
                    properties = {
                      @SchemaProperty(
                          name = "layers",
                          implementation = Configuration.EffectiveLayer[].class,
                          description = "The merged items, with `as=json` or `as=spring`"),
                      @SchemaProperty(
                          name = "properties",
                          implementation = Configuration.EffectiveProperty[].class,
                          description = "The merged properties, with `as=json`")
                    })),
        @Content(mediaType = "text/x-java-properties", schema = @Schema(type = SchemaType.STRING)),
        @Content(mediaType = "text/plain", schema = @Schema(type = SchemaType.STRING)),
        @Content(mediaType = "application/yaml", schema = @Schema(type = SchemaType.STRING))
      })
  @Statuses(422)
  public Uni<HttpResult> get(
      @BeanParam EffectiveParams params,
      @Parameter(description = "`false` returns published content only, even to a canary client")
          @RestQuery
          @DefaultValue("true")
          boolean rollouts,
      @Parameter(
              description =
                  "`true` shows what the application gets: it uses the loader and the items with which its processes read")
          @RestQuery
          boolean asApplication,
      @Parameter(description = "`true` previews the configuration with all canaries published")
          @RestQuery
          boolean canaries,
      @Parameter(
              description =
                  "`true` masks the secret values, and is audited as `secret.inspect`. Requires `as=json`")
          @RestQuery
          boolean masked,
      @BeanParam PollParams poll) {
    EffectiveRead read = read(params, rollouts, asApplication, canaries, masked, poll);
    boolean isMinimal = Headers.prefersMinimal(CurrentRequest.context());
    counts.acceptWithPoll();
    return configs
        .resolve(read, Function.identity())
        .run(call(), poll.options())
        .map(result ->
            HttpResult.from(result, (head, value) -> respond(head, params.as(), value, isMinimal)));
  }

  @Watchable("get")
  Read<byte[]> watch(
      EffectiveParams params,
      boolean rollouts,
      boolean asApplication,
      boolean canaries,
      boolean masked,
      PollParams poll) {
    EffectiveRead read = read(params, rollouts, asApplication, canaries, masked, poll);
    if (PropertyForm.named(params.as())
        .filter(form -> !form.contentType().equals(HttpResult.JSON))
        .isPresent()) {
      throw MusterException.invalidParameter("as", "must be a JSON format in a batch poll");
    }
    return configs.resolve(read, Resolved::configuration);
  }

  private EffectiveRead read(
      EffectiveParams params,
      boolean rollouts,
      boolean asApplication,
      boolean canaries,
      boolean masked,
      PollParams poll) {
    if (asApplication && params.hasOwnRules()) {
      throw MusterException.invalidParameter(
          "asApplication", "must not be combined with items, extensions or as=spring");
    }
    if (masked && !params.isDetailed()) {
      throw MusterException.invalidParameter("masked", "requires as=json");
    }
    AppQuery query = params.isSpring() ? params.springQuery(spring) : params.query();
    Encoding encoding = encoding(params, query.client());
    var read =
        new EffectiveRead(
            new AppQuery(query.client(), query.resolve(), query.partial(), canaries),
            asApplication,
            rollouts && !canaries,
            ConfigHttp.tracking(poll),
            () -> encoding);
    return masked ? configs.masked(read) : read;
  }

  private Encoding encoding(EffectiveParams params, ClientSpec client) {
    String format = params.as();
    String prefix = params.variablePrefix();
    boolean isMinimal = Headers.prefersMinimal(CurrentRequest.context());
    Function<EffectiveConfig, Record> json =
        isMinimal ? Configuration::minimal : merged -> Configuration.of(client, merged);
    return new Encoding(
        prefix + format + isMinimal,
        merged ->
            params.isSpring()
                ? Json.encode(SpringConfiguration.of(merged.layers(), spring.overrides()))
                : encode(format, prefix, merged, () -> json.apply(merged)));
  }

  private static HttpResult respond(
      HttpResult head, String format, Resolved value, boolean isMinimal) {
    String warning = value.warning();
    return ConfigHttp.markCanary(withBody(head, format, value.configuration()), value.canary())
        .withHeaders(isMinimal ? Map.of("Cache-Control", "no-store") : Map.of())
        .withHeaders(warning == null ? Map.of() : Map.of(WARNING, warning));
  }

  @POST
  @Operation(
      operationId = "previewEffective",
      summary = "Preview the effective configuration after changes, without writing them")
  @Performs(Action.READ)
  @Produces(HttpResult.JSON)
  @APIResponseSchema(Configuration.class)
  @Statuses(422)
  public Uni<HttpResult> preview(
      @BeanParam EffectiveParams params,
      @Parameter(
              description =
                  "Lists the changed keys with their old and new values. Requires `as=json`")
          @RestQuery
          boolean diff,
      @BeanParam ReadParams read,
      @MaxBytes(RequestLimits.BODY_BYTES_MAX) PreviewBody body) {
    if (params.isSpring()) {
      throw MusterException.invalidParameter("as", "must not be spring in a preview");
    }
    if (diff && !params.isDetailed()) {
      throw MusterException.invalidParameter("diff", "requires as=json");
    }
    String prefix = params.variablePrefix();
    return configs
        .preview(call(), params.query(), body.edits(), body.appNamedLayers(), diff, read.options())
        .flatMap(result ->
            Workers.run(result.large(), () -> previewResponse(result, params.as(), prefix)));
  }

  private static HttpResult previewResponse(
      Versioned<EffectiveService.Previewed> result, String format, String prefix) {
    return HttpResult.from(
        result,
        (head, value) ->
            withBody(head, format, encode(format, prefix, value.effective(), value::details)));
  }

  private static byte[] encode(
      String format, String prefix, EffectiveConfig merged, Supplier<Record> details) {
    return PropertyForm.named(format)
        .map(form -> form.write(merged.values(), prefix))
        .orElseGet(() -> Json.encode(details.get()));
  }

  private static HttpResult withBody(HttpResult head, String format, byte[] body) {
    return PropertyForm.named(format)
        .map(form -> head.withContent(form.contentType(), Bytes.wrap(body)))
        .orElseGet(() -> head.withJson(body));
  }
}
