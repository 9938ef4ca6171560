package dev.muster.door.rest;

import static dev.muster.door.rest.ApiSchemas.bytes;
import static dev.muster.door.rest.ApiSchemas.list;
import static dev.muster.door.rest.ApiSchemas.oneOf;
import static dev.muster.door.rest.ApiSchemas.ref;
import static dev.muster.door.rest.ApiSchemas.text;
import static dev.muster.door.rest.ApiSchemas.texts;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.muster.config.effective.Applications;
import dev.muster.config.effective.Effective;
import dev.muster.config.effective.KeySearch;
import dev.muster.config.effective.Layers;
import dev.muster.discovery.Hosts;
import dev.muster.discovery.Protection;
import dev.muster.format.Format;
import java.lang.reflect.RecordComponent;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.eclipse.microprofile.openapi.OASFactory;
import org.eclipse.microprofile.openapi.models.Components;
import org.eclipse.microprofile.openapi.models.Operation;
import org.eclipse.microprofile.openapi.models.media.Content;
import org.eclipse.microprofile.openapi.models.media.MediaType;
import org.eclipse.microprofile.openapi.models.media.Schema;
import org.eclipse.microprofile.openapi.models.responses.APIResponse;
import org.jspecify.annotations.Nullable;

/**
 * What each operation answers with where all goes well. Resources name the record that their answer
 * is made of; here stands what has none, or has other forms beside.
 */
final class ApiAnswers {
  private static final String STREAM = "text/event-stream";

  /** The schemas of {@link ApiModel} by operation. */
  private static final Map<String, String> MODELS =
      Map.ofEntries(
          Map.entry("clusterStatus", "ClusterStatus"),
          Map.entry("clusterMembers", "Members"),
          Map.entry("clusterDigest", "ClusterDigest"),
          Map.entry("clusterSettings", "ClusterSettings"),
          Map.entry("setClusterSettings", "ClusterSettings"),
          Map.entry("listAudit", "AuditPage"),
          Map.entry("deleteNamespace", "Deleted"),
          Map.entry("deleteToken", "Deleted"),
          Map.entry("deleteUser", "Deleted"),
          Map.entry("deleteRole", "Deleted"),
          Map.entry("deleteConfig", "Deleted"),
          Map.entry("deleteSchema", "Deleted"),
          Map.entry("dropRollout", "Deleted"),
          Map.entry("listServices", "ServicePage"),
          Map.entry("listAllServices", "AllServicesPage"),
          Map.entry("deleteService", "ServiceReset"),
          Map.entry("registerInstance", "InstanceRegistered"),
          Map.entry("getInstance", "InstanceDetail"),
          Map.entry("deregisterInstance", "InstanceRemoved"),
          Map.entry("drainInstance", "Drain"),
          Map.entry("getDrain", "Drain"),
          Map.entry("undrainInstance", "Drain"),
          Map.entry("renewLease", "LeaseRenewed"),
          Map.entry("endProtection", "ServiceProtectionEnded"),
          Map.entry("endProtectionOfZone", "ZoneProtectionEnded"),
          Map.entry("listSubscribers", "Subscribers"),
          Map.entry("confirmSubscription", "Confirmed"),
          Map.entry("getGroup", "GroupShown"),
          Map.entry("getMember", "GroupMember"),
          Map.entry("listLocks", "LockPage"),
          Map.entry("getLock", "Lock"),
          Map.entry("putLock", "SyncSettings"),
          Map.entry("deleteLock", "SyncDeleted"),
          Map.entry("acquireLock", "LockStanding"),
          Map.entry("getLockClaim", "LockStanding"),
          Map.entry("releaseLock", "Released"),
          Map.entry("listSemaphores", "SemaphorePage"),
          Map.entry("getSemaphore", "Semaphore"),
          Map.entry("putSemaphore", "SyncSettings"),
          Map.entry("deleteSemaphore", "SyncDeleted"),
          Map.entry("acquirePermits", "PermitStanding"),
          Map.entry("getPermits", "PermitStanding"),
          Map.entry("releasePermits", "Released"),
          Map.entry("listElections", "ElectionPage"),
          Map.entry("getElection", "Election"),
          Map.entry("putElection", "SyncSettings"),
          Map.entry("deleteElection", "SyncDeleted"),
          Map.entry("campaign", "CandidateStanding"),
          Map.entry("getCandidate", "CandidateStanding"),
          Map.entry("resign", "Released"),
          Map.entry("proclaim", "Proclaimed"),
          Map.entry("openSession", "SessionOpened"),
          Map.entry("listSessions", "SessionPage"),
          Map.entry("getSession", "SessionDetail"),
          Map.entry("keepSession", "SessionKept"),
          Map.entry("closeSession", "SessionClosed"),
          Map.entry("writeNode", "NodeWritten"),
          Map.entry("deleteNode", "NodeDeleted"));

  private static final String OF_LEASES =
      "`kept` (`session`, `ttlSeconds`): the stream has started; `moved` (`session`): another"
          + " stream has taken over; `ended` (`session`): the session has ended; `problem`: an"
          + " error body. An idle stream sends keep-alive comments.";

  /** What the streams tell, by operation. */
  private static final Map<String, String> EVENTS =
      Map.of(
          "getLock", "`granted`, `gone` (`session`, `mode`, `token`), `queued`, `left`, `settings`",
          "getSemaphore",
              "`granted`, `gone` (`session`, `permits`, `token`), `queued`, `left`, `settings`",
          "getElection",
              "`elected`, `proclaimed`, `gone` (`session`, `term`, `proclamation`), `queued`,"
                  + " `left`, `settings`",
          "listConfigs", "`put` (an `Item`), `delete` (`name`, `revision`)",
          "getConfig", "`put` (an `Item`), `delete` (`name`, `revision`)",
          "listServices", "`created`, `deleted` (`name`, `revision`)",
          "listInstances",
              "`created`, `changed` (an `Instance`), `deleted` (`id`, `revision`), `service`"
                  + " (`revision`): the service settings changed",
          "getGroup", "`joined`, `changed` (a `GroupMember`), `left` (`id`, `revision`)",
          "readNode",
              "`created`, `changed`, `attributes`, `deleted` (`path`, `revision`, `kind`; also"
                  + " `version` and `bytes` if the node exists)");

  private static final String OF_CHANGES =
      ". Also `bookmark` (`revision`): all changes up to this revision were sent; `reset`"
          + " (`oldest`): the change history was compacted, so read the resource again;"
          + " `problem`: an error body, after which the stream ends. Each event's id is its"
          + " revision; use it to resume.";

  private static final Set<String> LEASE_STREAMS = Set.of("streamLease", "streamSession");

  /** Those that answers are made of, as they are encoded: what may be absent, is nullable. */
  private static final List<Class<? extends Record>> RECORDS =
      List.of(
          AccessResource.Caller.class,
          AccessResource.Decided.class,
          ActsResource.ActPage.class,
          ActsResource.ActShown.class,
          AllChangeRequestsResource.AllRequestsPage.class,
          AllChangeRequestsResource.NamespacedRequest.class,
          AllRolloutsResource.AllRolloutsPage.class,
          AllRolloutsResource.NamespacedRollout.class,
          AuditResource.CheckedJournal.class,
          AuditResource.CheckedJournals.class,
          BarriersResource.BarrierPage.class,
          ChangeRequestResource.RequestComment.class,
          ChangeRequestResource.RequestShown.class,
          ChangeRequestResource.RequestedItem.class,
          ChangeRequestsResource.Approval.class,
          ChangeRequestsResource.RequestLine.class,
          ChangeRequestsResource.RequestPage.class,
          ChangeRequestsResource.RequestWritten.class,
          BarriersResource.BarrierShown.class,
          BatchAnswer.Changed.class,
          BatchAnswer.Changes.class,
          BulkResource.Result.class,
          BulkResource.Results.class,
          ChangesResource.RecentChange.class,
          ChangesResource.RecentChangePage.class,
          ClientsResource.ClientShown.class,
          ClientsResource.ClientsShown.class,
          ClientsResource.FollowedByClient.class,
          ClusterNodesResource.NodeDigest.class,
          ClusterNodesResource.NodeShown.class,
          ClusterNodesResource.NodesShown.class,
          ConfigItemResource.ItemWritten.class,
          ConfigsResource.Item.class,
          ConfigsResource.ItemPage.class,
          CountersResource.CounterChanged.class,
          CountersResource.CounterDeleted.class,
          CountersResource.CounterPage.class,
          CountersResource.CounterShown.class,
          DiffResource.Diff.class,
          DiffResource.Key.class,
          DiffResource.Row.class,
          DiffResource.Valued.class,
          DoubleBarriersResource.BarrierLeft.class,
          DoubleBarriersResource.BarrierMember.class,
          DoubleBarriersResource.DoubleBarrierLine.class,
          DoubleBarriersResource.DoubleBarrierPage.class,
          DoubleBarriersResource.DoubleBarrierShown.class,
          DoubleBarriersResource.Entered.class,
          Applications.Application.class,
          ApplicationsResource.ApplicationList.class,
          EffectiveJson.ChangeLine.class,
          EffectiveJson.Configuration.class,
          EffectiveJson.LayerLine.class,
          EffectiveJson.PropertyLine.class,
          GroupsResource.GroupLine.class,
          GroupsResource.GroupPage.class,
          GroupsResource.MemberJoined.class,
          GroupsResource.MemberLeft.class,
          HistoriesResource.HistoryLine.class,
          HistoriesResource.HistoryPage.class,
          HistoryResource.History.class,
          HistoryResource.ReleaseLine.class,
          Hosts.Told.class,
          HostsResource.Host.class,
          HostsResource.HostPage.class,
          Effective.Overridden.class,
          Effective.Unresolved.class,
          KeySearch.Key.class,
          KeySearch.Place.class,
          KeySearch.User.class,
          KeysResource.AffectedLine.class,
          KeysResource.Keys.class,
          Layers.Ignored.class,
          ListenersResource.ItemListened.class,
          ListenersResource.Listened.class,
          ListenersResource.ListenedItems.class,
          ListenersResource.Listener.class,
          MetadataResource.Metadata.class,
          NamespacesResource.Namespace.class,
          NamespacesResource.NamespacePage.class,
          NamespacesResource.NamespaceWritten.class,
          PingResource.Pong.class,
          PropertiesResource.PropertyShown.class,
          Protection.class,
          QueuesResource.ItemAdded.class,
          QueuesResource.ItemHolder.class,
          QueuesResource.ItemLine.class,
          QueuesResource.ItemReturned.class,
          QueuesResource.ItemTaken.class,
          QueuesResource.QueueItem.class,
          QueuesResource.QueueLine.class,
          QueuesResource.QueuePage.class,
          QueuesResource.QueueShown.class,
          ReportsResource.Delivered.class,
          ReportsResource.ReportKept.class,
          ReportsResource.ReportLine.class,
          ReportsResource.ReportPage.class,
          ReportsResource.RevisionReported.class,
          RolesResource.KnownGrant.class,
          RolesResource.KnownRole.class,
          RolesResource.RoleList.class,
          RolloutResource.RolloutShown.class,
          RolloutsResource.RolloutLine.class,
          RolloutsResource.RolloutPage.class,
          SchemaResource.SchemaWritten.class,
          SchemasResource.SchemaLine.class,
          SchemasResource.SchemaPage.class,
          TokensResource.KnownToken.class,
          TokensResource.NewToken.class,
          TokensResource.TokenPage.class,
          TransferRequests.SkippedFile.class,
          TransferRequests.Step.class,
          TransferRequests.Transfer.class,
          UsersResource.KnownUser.class,
          UsersResource.UserPage.class,
          UsersResource.WrittenUser.class,
          ZonesResource.Zone.class,
          ZonesResource.ZonePage.class);

  private ApiAnswers() {}

  /** Says which fields of the records are always there. */
  static void describe(Components components) {
    for (Class<? extends Record> type : RECORDS) {
      Schema schema = find(components, type);
      for (RecordComponent component : type.getRecordComponents()) {
        if (!component.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
          schema.addRequired(field(component));
        }
      }
    }
    find(components, NamespacesResource.History.class)
        .addProperty(
            "days", ApiSchemas.nullable(ApiSchemas.whole()).description("Null means unlimited"))
        .required(List.of("releasesMax", "days", "deletedDays"));
    ApiSchemas.find(components, "Service") // whose settings are unwrapped
        .required(
            List.of(
                "name",
                "revision",
                "owner",
                "description",
                "metadata",
                "protectionThreshold",
                "protectionMaxSeconds",
                "weights"));
  }

  /** Two records of the same name have a number behind it: their fields tell which is which. */
  private static Schema find(Components components, Class<? extends Record> type) {
    Set<String> fields = new HashSet<>();
    for (RecordComponent component : type.getRecordComponents()) {
      fields.add(field(component));
    }
    for (String suffix : List.of("", "1", "2")) {
      Schema schema = components.getSchemas().get(type.getSimpleName() + suffix);
      if (schema != null && schema.getProperties().keySet().equals(fields)) {
        return schema;
      }
    }
    throw new IllegalStateException("ApiAnswers has no schema for " + type);
  }

  private static String field(RecordComponent component) {
    JsonProperty named = component.getAccessor().getAnnotation(JsonProperty.class);
    return named == null ? component.getName() : named.value();
  }

  /**
   * Completes an operation's good answers.
   *
   * @throws IllegalStateException if it is not known what they are: enter it here, or name the
   *     record at the resource
   */
  static void describe(Operation operation) {
    String id = operation.getOperationId();
    for (Map.Entry<String, APIResponse> answer :
        operation.getResponses().getAPIResponses().entrySet()) {
      if (answer.getKey().startsWith("2")) {
        describe(id, answer.getValue());
      }
    }
  }

  private static void describe(String id, APIResponse answer) {
    Content special = special(id);
    String model = MODELS.get(id);
    if (special != null) {
      answer.setContent(special);
    } else if (model != null) {
      answer.setContent(content(Answer.JSON, ref(model)));
    }
    if (EVENTS.containsKey(id)) {
      stream(answer, EVENTS.get(id) + OF_CHANGES);
    }
    for (Map.Entry<String, MediaType> type : contents(answer).entrySet()) {
      Schema schema = type.getValue().getSchema();
      if (schema == null || (schema.getRef() != null && schema.getRef().endsWith("/Answer"))) {
        throw new IllegalStateException("ApiAnswers has no response schema for " + id);
      }
    }
  }

  private static Map<String, MediaType> contents(APIResponse answer) {
    Content content = answer.getContent();
    if (content == null || content.getMediaTypes().isEmpty()) {
      throw new IllegalStateException("The response has no content: " + answer.getDescription());
    }
    return content.getMediaTypes();
  }

  /** Answers that are something else than one JSON object. */
  private static @Nullable Content special(String id) {
    if (LEASE_STREAMS.contains(id)) {
      return content(STREAM, text().description("Events: " + OF_LEASES));
    }
    return switch (id) {
      case "listInstances" ->
          content(
              Answer.JSON,
              oneOf(ref("InstancePage"), ref("CompactInstances"))
                  .description("A page of instances, or the compact list with `form=compact`"));
      case "prometheusTargets" -> content(Answer.JSON, list(ref("PrometheusTarget")));
      case "getEffective" ->
          content(
                  Answer.JSON,
                  oneOf(
                      ref("Configuration"),
                      texts().description("With `as=flat`: a map of keys to values")))
              .addMediaType(Format.PROPERTIES.contentType(), media(text()))
              .addMediaType(Format.YAML.contentType(), media(text()));
      case "readNode" ->
          content("application/octet-stream", bytes())
              .addMediaType(
                  Answer.JSON,
                  media(
                      oneOf(ref("NodeStat"), ref("NodeChildren"))
                          .description(
                              "Node metadata with `stat=true`, or child nodes with"
                                  + " `children=true`")));
      default -> null;
    };
  }

  private static void stream(APIResponse answer, String events) {
    answer.getContent().addMediaType(STREAM, media(text().description("Events: " + events)));
  }

  private static Content content(String type, Schema schema) {
    return OASFactory.createContent().addMediaType(type, media(schema));
  }

  private static MediaType media(Schema schema) {
    return OASFactory.createMediaType().schema(schema);
  }
}
