package dev.muster.door.rest;

import static dev.muster.door.rest.ApiTraits.Trait.BUDGET;
import static dev.muster.door.rest.ApiTraits.Trait.CHECKS;
import static dev.muster.door.rest.ApiTraits.Trait.COMPARES;
import static dev.muster.door.rest.ApiTraits.Trait.CONFLICTS;
import static dev.muster.door.rest.ApiTraits.Trait.CONTENT;
import static dev.muster.door.rest.ApiTraits.Trait.CREATES_IF;
import static dev.muster.door.rest.ApiTraits.Trait.EXPLAINS;
import static dev.muster.door.rest.ApiTraits.Trait.FENCES;
import static dev.muster.door.rest.ApiTraits.Trait.FILTERS;
import static dev.muster.door.rest.ApiTraits.Trait.FOLLOWS;
import static dev.muster.door.rest.ApiTraits.Trait.FORBIDS;
import static dev.muster.door.rest.ApiTraits.Trait.HEAD;
import static dev.muster.door.rest.ApiTraits.Trait.MEDIA_TYPE;
import static dev.muster.door.rest.ApiTraits.Trait.NAMES_IN_QUERY;
import static dev.muster.door.rest.ApiTraits.Trait.OF_CLIENT;
import static dev.muster.door.rest.ApiTraits.Trait.OF_PROPERTY;
import static dev.muster.door.rest.ApiTraits.Trait.OF_TOKEN;
import static dev.muster.door.rest.ApiTraits.Trait.PLANS;
import static dev.muster.door.rest.ApiTraits.Trait.POLLS;
import static dev.muster.door.rest.ApiTraits.Trait.PREFERS;
import static dev.muster.door.rest.ApiTraits.Trait.QUOTA;
import static dev.muster.door.rest.ApiTraits.Trait.READS;
import static dev.muster.door.rest.ApiTraits.Trait.SECRET;
import static dev.muster.door.rest.ApiTraits.Trait.SECRET_OF_SESSION;
import static dev.muster.door.rest.ApiTraits.Trait.SECRET_UNLESS_FORCED;
import static dev.muster.door.rest.ApiTraits.Trait.SHOWS_LINES;
import static dev.muster.door.rest.ApiTraits.Trait.STREAMS;
import static dev.muster.door.rest.ApiTraits.Trait.WAITS;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What each operation understands beyond its path and query, and refuses with. */
final class ApiTraits {
  /** With the header parameters and the answers that it brings; both name shared parts. */
  @SuppressWarnings("ImmutableEnumChecker") // List.of and Map.of are immutable
  enum Trait {
    READS(List.of("consistency", "minRevision"), Map.of("429", "TooMany")),
    POLLS(List.of("ifNoneMatch", "prefer"), Map.of("304", "NotModified")),
    WAITS(List.of("prefer"), Map.of()),
    FOLLOWS(List.of("clientName"), Map.of()),
    STREAMS(List.of("lastEventId"), Map.of("410", "Gone")),
    HEAD(List.of(), Map.of()),
    COMPARES(List.of("ifMatch"), Map.of("412", "PreconditionFailed")),
    CREATES_IF(List.of("ifAbsent"), Map.of("412", "PreconditionFailed")),
    CONTENT(List.of(), Map.of("408", "TooSlow", "413", "TooLarge")),
    MEDIA_TYPE(List.of(), Map.of("415", "UnsupportedMediaType")),
    SECRET(List.of("sessionSecret"), Map.of("403", "Forbidden")),
    SECRET_OF_SESSION(List.of("sessionSecretIfBound"), Map.of("403", "Forbidden")),
    SECRET_UNLESS_FORCED(List.of("sessionSecretIfForOneself"), Map.of("403", "Forbidden")),
    FENCES(List.of("fence"), Map.of("412", "PreconditionFailed")),
    OF_TOKEN(List.of(), Map.of("412", "PreconditionFailed")),
    FORBIDS(List.of(), Map.of("403", "Forbidden")),
    CONFLICTS(List.of(), Map.of("409", "Conflict")),
    CHECKS(List.of(), Map.of("422", "Unprocessable")),
    EXPLAINS(List.of("author", "message"), Map.of()),
    PLANS(List.of("mode", "dryRun", "diff"), Map.of()),
    SHOWS_LINES(List.of("context", "rows"), Map.of()),
    OF_CLIENT(List.of("profile", "clientLabels", "as", "resolve", "items", "extensions"), Map.of()),
    FILTERS(
        List.of(
            SelectionQuery.HEALTH, SelectionQuery.TAG, SelectionQuery.WHERE, SelectionQuery.PORT),
        Map.of()),
    PREFERS(
        List.of(
            SelectionQuery.ZONE,
            SelectionQuery.REGION,
            SelectionQuery.SPILL_BELOW,
            SelectionQuery.SUBSET,
            SelectionQuery.CLIENT,
            InstancesResource.FORM),
        Map.of()),
    OF_PROPERTY(List.of("propertyKey"), Map.of()),
    NAMES_IN_QUERY(List.of(), Map.of("404", "NotFound")),
    QUOTA(List.of(), Map.of("429", "TooMany")),
    BUDGET(List.of(), Map.of("507", "DataBudget"));

    private final List<String> parameters;
    private final Map<String, String> answers;

    Trait(List<String> parameters, Map<String, String> answers) {
      this.parameters = parameters;
      this.answers = answers;
    }

    List<String> parameters() {
      return parameters;
    }

    /** By status. */
    Map<String, String> answers() {
      return answers;
    }
  }

  private static final Map<String, Set<Trait>> TRAITS =
      Map.ofEntries(
          Map.entry("clusterStatus", EnumSet.of(READS)),
          Map.entry("clusterMembers", EnumSet.noneOf(Trait.class)),
          Map.entry("clusterNodes", EnumSet.noneOf(Trait.class)),
          Map.entry("clusterDigest", EnumSet.of(READS)),
          Map.entry("clusterSettings", EnumSet.of(READS)),
          Map.entry(
              "setClusterSettings", EnumSet.of(COMPARES, CREATES_IF, CONTENT, MEDIA_TYPE, BUDGET)),
          Map.entry("listNamespaces", EnumSet.of(READS, POLLS)),
          Map.entry("getNamespace", EnumSet.of(READS, POLLS)),
          Map.entry(
              "putNamespace",
              EnumSet.of(COMPARES, CREATES_IF, CONTENT, MEDIA_TYPE, CONFLICTS, BUDGET)),
          Map.entry("deleteNamespace", EnumSet.of(COMPARES, CONFLICTS)),
          Map.entry("listListeners", EnumSet.noneOf(Trait.class)),
          Map.entry("listListened", EnumSet.noneOf(Trait.class)),
          Map.entry("listClients", EnumSet.noneOf(Trait.class)),
          Map.entry("listConfigs", EnumSet.of(READS, POLLS, STREAMS, FOLLOWS)),
          Map.entry("getConfig", EnumSet.of(READS, POLLS, STREAMS, HEAD, FOLLOWS)),
          Map.entry(
              "putConfig",
              EnumSet.of(
                  FENCES,
                  COMPARES,
                  CREATES_IF,
                  CONTENT,
                  MEDIA_TYPE,
                  CONFLICTS,
                  CHECKS,
                  BUDGET,
                  EXPLAINS)),
          Map.entry(
              "patchConfig",
              EnumSet.of(
                  FENCES, COMPARES, CONTENT, MEDIA_TYPE, CONFLICTS, CHECKS, BUDGET, EXPLAINS)),
          Map.entry("deleteConfig", EnumSet.of(FENCES, COMPARES, CONFLICTS, EXPLAINS)),
          Map.entry("pollConfigs", EnumSet.of(READS, WAITS, CONTENT, MEDIA_TYPE, FOLLOWS)),
          Map.entry("getMetadata", EnumSet.of(READS, POLLS)),
          Map.entry(
              "putMetadata",
              EnumSet.of(FENCES, COMPARES, CONTENT, MEDIA_TYPE, CONFLICTS, BUDGET, EXPLAINS)),
          Map.entry("getProperty", EnumSet.of(READS, CHECKS, OF_PROPERTY)),
          Map.entry(
              "putProperty",
              EnumSet.of(
                  FENCES,
                  COMPARES,
                  CONTENT,
                  MEDIA_TYPE,
                  CONFLICTS,
                  CHECKS,
                  BUDGET,
                  EXPLAINS,
                  OF_PROPERTY)),
          Map.entry(
              "deleteProperty",
              EnumSet.of(FENCES, COMPARES, CONFLICTS, CHECKS, BUDGET, EXPLAINS, OF_PROPERTY)),
          Map.entry("listSchemas", EnumSet.of(READS, POLLS)),
          Map.entry("getSchema", EnumSet.of(READS, POLLS)),
          Map.entry(
              "putSchema",
              EnumSet.of(
                  FENCES, COMPARES, CREATES_IF, CONTENT, MEDIA_TYPE, CONFLICTS, CHECKS, BUDGET)),
          Map.entry("deleteSchema", EnumSet.of(FENCES, COMPARES, CONFLICTS)),
          Map.entry("listReports", EnumSet.of(READS, POLLS)),
          Map.entry("putReport", EnumSet.of(FOLLOWS, CONFLICTS, BUDGET)),
          Map.entry("listRollouts", EnumSet.of(READS, POLLS)),
          Map.entry("listAllRollouts", EnumSet.of(READS, POLLS)),
          Map.entry("getRollout", EnumSet.of(READS, POLLS)),
          Map.entry(
              "putRollout",
              EnumSet.of(
                  FENCES,
                  COMPARES,
                  CREATES_IF,
                  CONTENT,
                  MEDIA_TYPE,
                  CONFLICTS,
                  CHECKS,
                  BUDGET,
                  EXPLAINS)),
          Map.entry(
              "changeRollout", EnumSet.of(FENCES, COMPARES, CONFLICTS, CHECKS, BUDGET, EXPLAINS)),
          Map.entry("dropRollout", EnumSet.of(FENCES, COMPARES, CONFLICTS)),
          Map.entry("listChangeRequests", EnumSet.of(READS, POLLS)),
          Map.entry("listAllChangeRequests", EnumSet.of(READS, POLLS)),
          Map.entry("getChangeRequest", EnumSet.of(READS)),
          Map.entry(
              "createChangeRequest",
              EnumSet.of(CONTENT, MEDIA_TYPE, CONFLICTS, CHECKS, BUDGET, EXPLAINS)),
          Map.entry(
              "replaceChangeRequest",
              EnumSet.of(CONTENT, MEDIA_TYPE, CONFLICTS, CHECKS, BUDGET, EXPLAINS)),
          Map.entry("advanceChangeRequest", EnumSet.of(CONFLICTS, CHECKS, BUDGET, EXPLAINS)),
          Map.entry("withdrawChangeRequest", EnumSet.of(CONFLICTS, EXPLAINS)),
          Map.entry("listHistories", EnumSet.of(READS, POLLS)),
          Map.entry("listReleases", EnumSet.of(READS, POLLS)),
          Map.entry("listChanges", EnumSet.of(READS, POLLS, NAMES_IN_QUERY)),
          Map.entry(
              "rollBackConfig",
              EnumSet.of(FENCES, COMPARES, CREATES_IF, CONFLICTS, CHECKS, BUDGET, EXPLAINS)),
          Map.entry("getEffective", EnumSet.of(READS, POLLS, CHECKS, OF_CLIENT, FOLLOWS)),
          Map.entry("previewEffective", EnumSet.of(READS, CONTENT, MEDIA_TYPE, CHECKS, OF_CLIENT)),
          Map.entry("listApplications", EnumSet.of(READS, POLLS)),
          Map.entry("findKeys", EnumSet.of(READS)),
          Map.entry("diffReleases", EnumSet.of(READS, SHOWS_LINES)),
          Map.entry("diffConfig", EnumSet.of(READS, CONTENT, MEDIA_TYPE, SHOWS_LINES)),
          Map.entry("exportConfigs", EnumSet.of(READS, QUOTA, CHECKS)),
          Map.entry(
              "importConfigs",
              EnumSet.of(COMPARES, CONTENT, CONFLICTS, QUOTA, BUDGET, CHECKS, EXPLAINS, PLANS)),
          Map.entry(
              "copyConfigs",
              EnumSet.of(COMPARES, CONFLICTS, QUOTA, BUDGET, CHECKS, EXPLAINS, PLANS)),
          Map.entry("listServices", EnumSet.of(READS, POLLS, STREAMS)),
          Map.entry("listAllServices", EnumSet.of(READS, POLLS)),
          Map.entry("listInstances", EnumSet.of(READS, POLLS, STREAMS, FILTERS, PREFERS, FOLLOWS)),
          Map.entry("prometheusTargets", EnumSet.of(READS, POLLS, FILTERS, NAMES_IN_QUERY)),
          Map.entry("getService", EnumSet.of(READS, POLLS)),
          Map.entry(
              "putService",
              EnumSet.of(FENCES, COMPARES, CREATES_IF, CONTENT, MEDIA_TYPE, CONFLICTS, BUDGET)),
          Map.entry("deleteService", EnumSet.of(FENCES, COMPARES, CONFLICTS)),
          Map.entry(
              "putWeights", EnumSet.of(FENCES, COMPARES, CONTENT, MEDIA_TYPE, CONFLICTS, BUDGET)),
          Map.entry("listSubscribers", EnumSet.noneOf(Trait.class)),
          Map.entry("confirmSubscription", EnumSet.of(CONTENT, MEDIA_TYPE)),
          Map.entry("drainInstance", EnumSet.of(WAITS, CONFLICTS, QUOTA)),
          Map.entry("getDrain", EnumSet.of(READS)),
          Map.entry("undrainInstance", EnumSet.of(CONFLICTS)),
          Map.entry("listZones", EnumSet.of(READS)),
          Map.entry("endProtectionOfZone", EnumSet.noneOf(Trait.class)),
          Map.entry("listHosts", EnumSet.of(READS, POLLS)),
          Map.entry("beginMaintenance", EnumSet.of(CONTENT, MEDIA_TYPE, CONFLICTS, BUDGET)),
          Map.entry("endMaintenance", EnumSet.of(CONFLICTS)),
          Map.entry("bulkInstances", EnumSet.of(CONTENT, MEDIA_TYPE, SECRET_OF_SESSION)),
          Map.entry("getInstance", EnumSet.of(READS, POLLS)),
          Map.entry(
              "registerInstance",
              EnumSet.of(CONTENT, MEDIA_TYPE, SECRET_OF_SESSION, CONFLICTS, QUOTA, BUDGET)),
          Map.entry("renewLease", EnumSet.of(CONTENT, MEDIA_TYPE, CONFLICTS)),
          Map.entry("streamLease", EnumSet.of(CONFLICTS, QUOTA)),
          Map.entry("endProtection", EnumSet.noneOf(Trait.class)),
          Map.entry("deregisterInstance", EnumSet.of(COMPARES, CONFLICTS)),
          Map.entry("listCounters", EnumSet.of(READS, POLLS)),
          Map.entry("getCounter", EnumSet.of(READS, POLLS)),
          Map.entry("addToCounter", EnumSet.of(FENCES, CONTENT, MEDIA_TYPE, CONFLICTS, BUDGET)),
          Map.entry(
              "putCounter",
              EnumSet.of(FENCES, COMPARES, CREATES_IF, CONTENT, MEDIA_TYPE, CONFLICTS, BUDGET)),
          Map.entry("deleteCounter", EnumSet.of(FENCES, COMPARES, CONFLICTS)),
          Map.entry("listQueues", EnumSet.of(READS, POLLS)),
          Map.entry("getQueue", EnumSet.of(READS, POLLS)),
          Map.entry("addItem", EnumSet.of(FENCES, CONTENT, MEDIA_TYPE, CONFLICTS, QUOTA, BUDGET)),
          Map.entry("takeItem", EnumSet.of(WAITS, SECRET, CONFLICTS, QUOTA, BUDGET)),
          Map.entry("acknowledgeItem", EnumSet.of(SECRET, OF_TOKEN, CONFLICTS)),
          Map.entry("listGroups", EnumSet.of(READS, POLLS)),
          Map.entry("getGroup", EnumSet.of(READS, POLLS, STREAMS)),
          Map.entry("getMember", EnumSet.of(READS, POLLS)),
          Map.entry("joinGroup", EnumSet.of(CONTENT, MEDIA_TYPE, SECRET, CONFLICTS, QUOTA, BUDGET)),
          Map.entry("leaveGroup", EnumSet.of(SECRET, CONFLICTS)),
          Map.entry("listBarriers", EnumSet.of(READS, POLLS)),
          Map.entry("getBarrier", EnumSet.of(READS, POLLS)),
          Map.entry("raiseBarrier", EnumSet.of(FENCES, CONFLICTS, BUDGET)),
          Map.entry("liftBarrier", EnumSet.of(FENCES, CONFLICTS)),
          Map.entry("listDoubleBarriers", EnumSet.of(READS, POLLS)),
          Map.entry("getDoubleBarrier", EnumSet.of(READS, POLLS)),
          Map.entry(
              "enterDoubleBarrier",
              EnumSet.of(WAITS, CONTENT, MEDIA_TYPE, SECRET, CONFLICTS, QUOTA, BUDGET)),
          Map.entry("leaveDoubleBarrier", EnumSet.of(WAITS, SECRET, CONFLICTS, QUOTA)),
          Map.entry("listLocks", EnumSet.of(READS, POLLS)),
          Map.entry("getLock", EnumSet.of(READS, POLLS, STREAMS)),
          Map.entry("putLock", EnumSet.of(CONTENT, MEDIA_TYPE, CONFLICTS, BUDGET)),
          Map.entry("deleteLock", EnumSet.of(CONFLICTS)),
          Map.entry(
              "acquireLock",
              EnumSet.of(WAITS, SECRET, CONTENT, MEDIA_TYPE, CONFLICTS, QUOTA, BUDGET)),
          Map.entry("getLockClaim", EnumSet.of(READS, CONFLICTS)),
          Map.entry("releaseLock", EnumSet.of(SECRET_UNLESS_FORCED, OF_TOKEN, CONFLICTS, EXPLAINS)),
          Map.entry("listSemaphores", EnumSet.of(READS, POLLS)),
          Map.entry("getSemaphore", EnumSet.of(READS, POLLS, STREAMS)),
          Map.entry("putSemaphore", EnumSet.of(CONTENT, MEDIA_TYPE, CONFLICTS, BUDGET)),
          Map.entry("deleteSemaphore", EnumSet.of(CONFLICTS)),
          Map.entry(
              "acquirePermits",
              EnumSet.of(WAITS, SECRET, CONTENT, MEDIA_TYPE, CONFLICTS, QUOTA, BUDGET)),
          Map.entry("getPermits", EnumSet.of(READS, CONFLICTS)),
          Map.entry(
              "releasePermits", EnumSet.of(SECRET_UNLESS_FORCED, OF_TOKEN, CONFLICTS, EXPLAINS)),
          Map.entry("listElections", EnumSet.of(READS, POLLS)),
          Map.entry("getElection", EnumSet.of(READS, POLLS, STREAMS)),
          Map.entry("putElection", EnumSet.of(CONTENT, MEDIA_TYPE, CONFLICTS, BUDGET)),
          Map.entry("deleteElection", EnumSet.of(CONFLICTS)),
          Map.entry(
              "campaign", EnumSet.of(WAITS, SECRET, CONTENT, MEDIA_TYPE, CONFLICTS, QUOTA, BUDGET)),
          Map.entry("getCandidate", EnumSet.of(READS, CONFLICTS)),
          Map.entry("resign", EnumSet.of(SECRET_UNLESS_FORCED, OF_TOKEN, CONFLICTS, EXPLAINS)),
          Map.entry(
              "proclaim", EnumSet.of(SECRET, OF_TOKEN, CONTENT, MEDIA_TYPE, CONFLICTS, BUDGET)),
          Map.entry("listActs", EnumSet.of(READS)),
          Map.entry("listAudit", EnumSet.noneOf(Trait.class)),
          Map.entry("checkAudit", EnumSet.noneOf(Trait.class)),
          Map.entry("exportAudit", EnumSet.noneOf(Trait.class)),
          Map.entry("whoAmI", EnumSet.noneOf(Trait.class)),
          Map.entry("signIn", EnumSet.of(CONTENT, MEDIA_TYPE, QUOTA)),
          Map.entry("signOut", EnumSet.noneOf(Trait.class)),
          Map.entry("signOn", EnumSet.noneOf(Trait.class)),
          Map.entry("canI", EnumSet.of(READS, NAMES_IN_QUERY)),
          Map.entry("listTokens", EnumSet.of(READS)),
          Map.entry("createToken", EnumSet.of(CONTENT, MEDIA_TYPE, NAMES_IN_QUERY, QUOTA, BUDGET)),
          Map.entry("deleteToken", EnumSet.noneOf(Trait.class)),
          Map.entry("listUsers", EnumSet.of(READS)),
          Map.entry("getUser", EnumSet.of(READS)),
          Map.entry(
              "putUser",
              EnumSet.of(COMPARES, CREATES_IF, CONTENT, MEDIA_TYPE, CONFLICTS, QUOTA, BUDGET)),
          Map.entry("deleteUser", EnumSet.noneOf(Trait.class)),
          Map.entry("changePassword", EnumSet.of(CONTENT, MEDIA_TYPE, CONFLICTS, QUOTA)),
          Map.entry("listRoles", EnumSet.of(READS)),
          Map.entry("getRole", EnumSet.of(READS)),
          Map.entry(
              "putRole", EnumSet.of(COMPARES, CREATES_IF, CONTENT, MEDIA_TYPE, QUOTA, BUDGET)),
          Map.entry("deleteRole", EnumSet.of(CONFLICTS)),
          Map.entry("openSession", EnumSet.of(CONTENT, MEDIA_TYPE, CONFLICTS, QUOTA)),
          Map.entry("listSessions", EnumSet.of(READS)),
          Map.entry("getSession", EnumSet.of(READS)),
          Map.entry("streamSession", EnumSet.of(SECRET, QUOTA)),
          Map.entry("keepSession", EnumSet.of(SECRET)),
          Map.entry("closeSession", EnumSet.of(SECRET)),
          Map.entry("readNode", EnumSet.of(READS, POLLS, STREAMS, HEAD)),
          Map.entry(
              "writeNode",
              EnumSet.of(
                  FENCES,
                  COMPARES,
                  CREATES_IF,
                  CONTENT,
                  SECRET_OF_SESSION,
                  CONFLICTS,
                  QUOTA,
                  BUDGET)),
          Map.entry("deleteNode", EnumSet.of(FENCES, COMPARES, FORBIDS, CONFLICTS)));

  private ApiTraits() {}

  /** An operation's; a new one has to be entered here, or the build fails. */
  static Set<Trait> of(String operationId) {
    Set<Trait> traits = TRAITS.get(operationId);
    if (traits == null) {
      throw new IllegalStateException("ApiTraits has no entry for operation " + operationId);
    }
    return traits;
  }
}
