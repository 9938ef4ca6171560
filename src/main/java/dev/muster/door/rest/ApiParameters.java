package dev.muster.door.rest;

import java.util.List;
import org.eclipse.microprofile.openapi.OASFactory;
import org.eclipse.microprofile.openapi.models.Components;
import org.eclipse.microprofile.openapi.models.media.Schema;
import org.eclipse.microprofile.openapi.models.parameters.Parameter;

/** The query parameters of traits: those that several operations take and mean the same by. */
final class ApiParameters {
  private ApiParameters() {}

  static void describe(Components components) {
    ApiDocument.query(
        components,
        ConfigProblems.AUTHOR,
        "The author of the change, recorded in the history",
        ApiDocument.string());
    ApiDocument.query(
        components,
        ConfigProblems.MESSAGE,
        "The reason for the change, recorded in the history. For imports and copies, defaults"
            + " to the source",
        ApiDocument.string());
    ApiDocument.query(
        components,
        ConfigsResource.PREFIX,
        "Includes only items whose names start with this prefix",
        ApiDocument.string());
    ApiDocument.query(
        components,
        ServiceLists.FAILING,
        "Includes only services with unhealthy instances, even if those are still served",
        flag());
    ApiDocument.query(
        components,
        TransferRequests.MODE,
        "`mirror` deletes items missing from the source; `merge` (default) keeps them",
        ApiDocument.string().enumeration(List.of("merge", "mirror")));
    ApiDocument.query(
        components, TransferRequests.DRY_RUN, "Reports the changes without applying them", flag());
    ApiDocument.query(
        components,
        TransferRequests.DIFF,
        "Includes a diff of each text item in `unified`",
        flag());
    ApiDocument.query(
        components,
        DiffResource.CONTEXT,
        "The number of context lines around each change in `unified` (default 3)",
        ApiDocument.integer(DiffResource.CONTEXT_LINES_MAX));
    ApiDocument.query(
        components,
        DiffResource.ROWS,
        "Includes a side-by-side diff of all lines in `rows`",
        flag());
    ApiDocument.query(
        components,
        EffectiveQuestion.PROFILE,
        "Comma-separated profiles. Later profiles override earlier ones",
        ApiDocument.string());
    components.addParameter(
        "clientLabels",
        OASFactory.createParameter()
            .name(EffectiveQuestion.LABELS)
            .in(Parameter.In.QUERY)
            .description("The client's labels, for example `zone=a,tier=gold`")
            .schema(ApiDocument.string()));
    ApiDocument.query(
        components,
        EffectiveQuestion.ITEMS,
        "Comma-separated items to use below the application's layers; `name?` is optional",
        ApiDocument.string());
    ApiDocument.query(
        components,
        EffectiveQuestion.EXTENSIONS,
        "File extensions of the application's layers, lowest first, or `none`",
        ApiDocument.string());
    components.addParameter(
        "propertyKey",
        OASFactory.createParameter()
            .name(PropertiesResource.KEY)
            .in(Parameter.In.QUERY)
            .required(true)
            .description("The property key, for example `db.url` or `hosts[0]`")
            .schema(ApiDocument.string()));
    ApiDocument.query(
        components,
        EffectiveQuestion.AS,
        "The output format. `json` (default) includes the origin of each value; other formats"
            + " contain only the content",
        ApiDocument.string().enumeration(List.of("json", "properties", "yaml", "flat")));
    ApiDocument.query(
        components, EffectiveQuestion.RESOLVE, "`false` leaves references unresolved", flag());
    ApiDocument.query(
        components,
        LeaseStreams.ON_CLOSE,
        "The effect of closing the stream: `expire` (default) starts the session's TTL; `end`"
            + " ends the session immediately",
        ApiDocument.string().enumeration(List.of("expire", "end")));
    ApiDocument.query(
        components,
        SyncRequests.STAY,
        "Whether the session stays in the queue after the wait times out",
        flag());
    ApiDocument.query(
        components,
        SyncRequests.TOKEN,
        "Applies only to the claim acquired with this token",
        ApiDocument.integer(null));
    ApiDocument.query(
        components,
        SyncRequests.FORCE,
        "Lets an operator act without the session secret. The action is audited",
        flag());
    describeSelection(components);
  }

  private static void describeSelection(Components components) {
    ApiDocument.query(
        components,
        SelectionQuery.HEALTH,
        "`passing` returns instances that accept new traffic; `warning` also returns those with"
            + " a warning. The default is all instances, including those taken out of traffic"
            + " (except in the compact form)",
        ApiDocument.string().enumeration(List.of("passing", "warning")));
    ApiDocument.query(
        components,
        SelectionQuery.TAG,
        "Comma-separated tags. An instance must have all of them",
        ApiDocument.string());
    ApiDocument.query(
        components,
        SelectionQuery.WHERE,
        "A selector over id, address, zone, region, version, tag.NAME and the metadata: `version"
            + " in (2.0, 2.1), team=cart, !canary`",
        ApiDocument.string());
    ApiDocument.query(
        components,
        SelectionQuery.PORT,
        "Includes only instances with this named port. The compact form returns that port",
        ApiDocument.string());
    ApiDocument.query(
        components,
        SelectionQuery.ZONE,
        "The consumer's zone. The nearest instances are listed first",
        ApiDocument.string());
    ApiDocument.query(
        components,
        SelectionQuery.REGION,
        "The consumer's region. Its zones are preferred over those in other regions",
        ApiDocument.string());
    ApiDocument.query(
        components,
        SelectionQuery.SPILL_BELOW,
        "Omits more distant instances if at least this many nearer ones are available",
        ApiDocument.integer(RestLimits.PAGE_ITEMS_MAX));
    ApiDocument.query(
        components,
        SelectionQuery.SUBSET,
        "Returns a stable subset of at most this many instances per `client`. Subsets are"
            + " spread across all instances",
        ApiDocument.integer(RestLimits.PAGE_ITEMS_MAX));
    ApiDocument.query(
        components,
        SelectionQuery.CLIENT,
        "The consumer's name, which determines its `subset`",
        ApiDocument.string());
    ApiDocument.query(
        components,
        InstancesResource.FORM,
        "`compact` returns each instance as an array of id, address, port, weight and zone. It"
            + " omits instances taken out of traffic and is not paginated",
        ApiDocument.string().enumeration(List.of(InstancesResource.COMPACT)));
  }

  private static Schema flag() {
    return OASFactory.createSchema().addType(Schema.SchemaType.BOOLEAN);
  }
}
