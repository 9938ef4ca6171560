package dev.muster.error;

import java.util.Locale;

/** Stable error codes with their HTTP status, documented in {@code docs/reference/errors.md}. */
public enum ErrorCode {
  // The path
  INVALID_PERCENT_ENCODING(400, "Malformed percent-encoding in the path"),
  INVALID_UTF8(400, "The path is not UTF-8"),
  ENCODED_SLASH(400, "Encoded slash in the path"),
  DOT_SEGMENT(400, "'.' or '..' in the path"),
  EMPTY_SEGMENT(400, "Empty segment in the path"),
  PATH_PARAMETERS(400, "Unencoded ';' in the path"),
  INVALID_CHARACTER(400, "Invalid character in the path"),
  INVALID_PATH(400, "Malformed path"),
  INVALID_NAME(400, "Malformed name"),
  INVALID_TARGET(400, "Malformed request target"),
  URI_TOO_LONG(414, "URI too long"),

  // Parameters and headers
  UNKNOWN_PARAMETER(400, "Unknown query parameter"),
  REPEATED_PARAMETER(400, "Repeated query parameter"),
  INVALID_PARAMETER(400, "Malformed query parameter"),
  INVALID_CURSOR(400, "Malformed cursor"),
  INVALID_HEADER(400, "Malformed header"),
  INVALID_FENCE(400, "Malformed fencing token"),
  FENCE_NOT_SUPPORTED(400, "Fencing not supported"),
  INVALID_ETAG(400, "Malformed entity tag"),
  HEADERS_TOO_LARGE(431, "Headers too large"),
  WAIT_TOO_LONG(400, "Wait time too long"),
  BAD_REQUEST(400, "Bad request"),

  // HTTP message framing
  MALFORMED_REQUEST(400, "Malformed request"),
  INVALID_CONTENT_LENGTH(400, "Malformed Content-Length"),
  AMBIGUOUS_LENGTH(400, "Ambiguous body length"),

  // Bodies
  INVALID_JSON(400, "Malformed JSON"),
  UNKNOWN_FIELD(400, "Unknown field"),
  INVALID_FIELD(400, "Invalid field value"),
  MISSING_FIELD(400, "Missing field"),
  UNSUPPORTED_MEDIA_TYPE(415, "Unsupported media type"),
  UNSUPPORTED_CONTENT_ENCODING(415, "Unsupported content encoding"),
  BODY_TOO_LARGE(413, "Body too large"),
  BODY_TIMEOUT(408, "Request body timeout"),
  MALFORMED_BODY(400, "Malformed body"),
  INVALID_PERMITS(400, "Invalid number of permits"),
  INVALID_MEMBERS(400, "Invalid number of members"),
  INVALID_CONTENT(422, "Malformed content"),
  SCHEMA_VIOLATION(422, "Schema violation"),
  INVALID_SCHEMA(422, "Malformed schema"),
  UNSUPPORTED_FORMAT(422, "Unsupported format"),
  INAPPLICABLE_CHANGE(422, "Change cannot be applied"),
  INVALID_ARCHIVE(422, "Invalid archive"),

  // Effective configuration
  REFERENCE_CYCLE(422, "Circular reference"),
  UNKNOWN_INCLUDE(422, "Included item not found"),
  UNREADABLE_LAYER(422, "Unreadable item"),
  EFFECTIVE_TOO_LARGE(422, "Effective configuration too large"),

  // Limits
  LIMIT_EXCEEDED(400, "Limit exceeded"),
  SUBTREE_TOO_LARGE(409, "Subtree too large"),
  QUEUE_FULL(429, "Queue full"),
  TOO_MANY_CONTENDERS(429, "Too many contenders"),
  TOO_MANY_EPHEMERALS(429, "Too many ephemeral nodes in the session"),
  TOO_MANY_INSTANCES(429, "Too many instances in the namespace"),
  TOO_MANY_MEMBERS(429, "Too many members"),
  TOO_MANY_REQUESTS(429, "Too many requests"),
  TOO_MANY_SEARCHES(429, "Too many key searches"),
  TOO_MANY_SESSIONS(429, "Too many sessions"),
  TOO_MANY_TRANSFERS(429, "Too many imports and exports"),
  TOO_MANY_WATCHERS(429, "Too many waiting requests"),
  DATA_BUDGET_EXCEEDED(507, "Data budget exceeded"),
  NAMESPACE_FULL(507, "Namespace full"),

  // Secrets
  NO_MASTER_KEY(503, "Master key unavailable"),
  DAMAGED_SECRET(500, "Corrupt secret"),

  // Access
  TOKEN_NEEDED(401, "Authentication required"),
  INVALID_TOKEN(401, "Invalid token"),
  NOT_ALLOWED(403, "Permission denied"),
  FOREIGN_HOST(403, "Host not allowed"),
  FOREIGN_ORIGIN(403, "Origin not allowed"),
  BUILT_IN_ROLE(403, "Built-in role"),
  ROLE_IN_USE(409, "Role in use"),
  LAST_ADMINISTRATOR(409, "Last administrator"),
  WRONG_PASSWORD(403, "Incorrect username or password"),
  INVALID_SIGNATURE(403, "Invalid signature"),
  WEAK_PASSWORD(400, "Weak password"),
  NO_PASSWORD(409, "Signed in without a password"),
  TOO_MANY_SIGN_INS(429, "Too many sign-in attempts"),
  TOO_MANY_TOKENS(429, "Too many tokens, users or roles"),

  // Not found
  NOT_FOUND(404, "No such resource"),
  UNKNOWN_NAMESPACE(404, "Unknown namespace"),
  UNKNOWN_ITEM(404, "Unknown item"),
  UNKNOWN_APPLICATION(404, "Unknown application"),
  UNKNOWN_RELEASE(404, "Unknown release"),
  UNKNOWN_ENTRY(404, "Unknown entry of the timeline"),
  UNKNOWN_PROPERTY(404, "Unknown property"),
  UNKNOWN_SCHEMA(404, "Unknown schema"),
  UNKNOWN_SOURCE(404, "No Git source"),
  UNKNOWN_CLUSTER_MEMBER(404, "Unknown cluster member"),
  UNKNOWN_ROLLOUT(404, "No rollout"),
  UNKNOWN_CHANGE_REQUEST(404, "Unknown change request"),
  UNKNOWN_SERVICE(404, "Unknown service"),
  UNKNOWN_INSTANCE(404, "Unknown instance"),
  UNKNOWN_SUBSCRIBER(404, "Unknown subscriber"),
  UNKNOWN_HOST(404, "Host not in maintenance"),
  UNKNOWN_NODE(404, "Unknown node"),
  UNKNOWN_SESSION(404, "Unknown session"),
  UNKNOWN_SEMAPHORE(404, "Unknown semaphore"),
  UNKNOWN_MEMBER(404, "Unknown member"),
  UNKNOWN_TOKEN(404, "Unknown token"),
  UNKNOWN_USER(404, "Unknown user"),
  UNKNOWN_ROLE(404, "Unknown role"),
  UNKNOWN_BRIDGE(404, "Unknown bridge"),
  UNKNOWN_WEBHOOK(404, "Unknown webhook"),
  UNKNOWN_DELIVERY(404, "Unknown delivery"),
  QUEUE_EMPTY(404, "Queue empty"),
  METHOD_NOT_ALLOWED(405, "Method not allowed"),
  REVISION_GONE(410, "Revision compacted"),

  // Conflicts
  NAMESPACE_NOT_EMPTY(409, "Namespace not empty"),
  NAMESPACE_HAS_BRIDGES(409, "Namespace has bridges"),
  NAMESPACE_NOT_FILLED(409, "Namespace not filled yet"),
  NAMESPACE_NOT_GONE(409, "Namespace deletion in progress"),
  ITEMS_VIOLATE_SCHEMA(409, "Existing items violate the schema"),
  MEMBERSHIP_REJECTED(409, "Membership change rejected"),
  ROLLOUT_UNDER_WAY(409, "Rollout in progress"),
  REVIEW_NEEDED(409, "Review required"),
  CANARY_NEEDED(409, "Canary required"),
  HARMFUL_CHANGE(409, "Harmful change"),
  FROZEN(409, "Namespace frozen"),
  BASE_MOVED(409, "Change request out of date"),
  CHANGE_REQUEST_ENDED(409, "Change request closed"),
  CHANGE_REQUEST_CHANGED(409, "Change request modified"),
  OWN_CHANGE_REQUEST(409, "Self-approval not allowed"),
  NOT_EMPTY(409, "Node has children"),
  NO_PARENT(409, "Parent does not exist"),
  EPHEMERAL_PARENT(409, "Parent is ephemeral"),
  PROTECTED_PATH(403, "Protected path"),
  RESERVED_BRANCH(403, "Reserved branch"),
  NO_LEASE(409, "Instance has no lease"),
  INSTANCE_TAKEN_OVER(409, "Instance taken over"),
  SESSION_EXISTS(409, "Session exists"),
  NOT_ACQUIRED(409, "Not acquired"),
  NOT_HELD(409, "Not held"),
  CLAIM_DIFFERS(409, "Conflicting claim"),
  IN_USE(409, "In use"),
  COUNTER_OVERFLOW(409, "Counter would overflow"),
  MEMBER_TAKEN(409, "Member owned by another session"),
  MEMBERS_DIFFER(409, "Member count mismatch"),
  CONTENTION(409, "Too many concurrent changes"),
  INCOMPLETE_TRANSFER(409, "Incomplete transfer"),
  SYNC_FAILED(409, "Git sync failed"),
  SYNC_BLOCKED(409, "Git sync blocked"),
  ALREADY_EXISTS(412, "Already exists"),
  REVISION_CONFLICT(412, "Revision conflict"),
  VERSION_CONFLICT(412, "Version conflict"),
  STALE_TOKEN(412, "Stale token"),
  WRONG_CLUSTER(412, "Wrong cluster"),
  INVALID_SECRET(403, "Wrong session secret"),

  // The cluster
  REVISION_NOT_REACHED(503, "Revision not reached"),
  CHECK_INCOMPLETE(503, "Change not checked"),
  UNAVAILABLE(503, "Cluster unavailable"),
  INTERNAL_ERROR(500, "Internal error");

  private final int status;
  private final String title;
  private final String text;

  ErrorCode(int status, String title) {
    this.status = status;
    this.title = title;
    this.text = name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public int status() {
    return status;
  }

  public String title() {
    return title;
  }

  /** Returns the code as it appears in responses, such as {@code unknown-namespace}. */
  public String text() {
    return text;
  }
}
