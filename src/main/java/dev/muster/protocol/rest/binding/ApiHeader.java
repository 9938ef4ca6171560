package dev.muster.protocol.rest.binding;

import dev.muster.protocol.http.ClientHeaders;
import dev.muster.protocol.http.ClusterHeaders;
import dev.muster.protocol.http.Headers;

/** The request headers of the REST API. */
public enum ApiHeader {
  MIN_REVISION(
      Headers.MIN_REVISION, "Delays the response until this node has applied the revision"),
  IF_NONE_MATCH("If-None-Match", "The ETag of the client's cached copy"),
  PREFER("Prefer", "`wait=30` waits up to 30 seconds. A GET also needs If-None-Match"),
  LAST_EVENT_ID(Headers.LAST_EVENT_ID, "Resumes a stream after this event. Overrides `from`"),
  IF_MATCH("If-Match", "`\"17\"` requires revision 17; `*` requires that the resource exists"),
  IF_ABSENT("If-None-Match", "`*` requires that the resource does not exist"),
  FENCE(
      ClusterHeaders.FENCE,
      "Comma-separated fencing tokens, for example `orders=4711`. The write succeeds only"
          + " while each lock is held with its token"),
  CLIENT_NAME(
      ClientHeaders.NAME, "A unique client name, for subscriber lists, canaries and draining"),
  CLIENT_LABELS(
      ClientHeaders.LABELS, "The client's labels for canaries, for example `zone=a,tier=gold`"),
  REQUEST_COUNTS(
      CountsHeader.NAME,
      "The requests that the process named in `Muster-Client` has served. See docs/reference/api.md#request-counts"),
  SOURCE_COUNTS(
      CountsHeader.SOURCES,
      "The errors that this process has logged, and its outgoing calls. See docs/reference/api.md#request-counts"),
  APPLIED(
      AppliedHeader.NAME,
      "Reports that the client named in `Muster-Client` has applied an item, as in `default application.yaml 42`. See docs/reference/api.md"),
  CHECK_OUTPUT(
      "Muster-Check-Output",
      "The names of the failing checks of a process that is not ready. A halt quotes up to 256 characters"),
  LEASE_SESSION(
      "Muster-Lease-Session",
      "The session of the lease that the caller holds, or `new` in a registration. The request then cannot affect another process that has taken over the id"),
  SESSION_EPOCH(
      "Muster-Session-Epoch",
      "A number that the client raises when it gives up on a request. The session's requests with a lower one then fail with `contention`"),
  SESSION_SECRET("Muster-Session-Secret", "The secret returned when the session was created"),
  SESSION_SECRET_IF_BOUND("Muster-Session-Secret", "Required if the request names a session"),
  SESSION_SECRET_UNLESS_FORCED(
      "Muster-Session-Secret", "The session's secret; not needed with `force`");

  private final String headerName;
  private final String description;

  ApiHeader(String headerName, String description) {
    this.headerName = headerName;
    this.description = description;
  }

  public String headerName() {
    return headerName;
  }

  public String description() {
    return description;
  }
}
