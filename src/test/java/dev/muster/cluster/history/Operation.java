package dev.muster.cluster.history;

/**
 * A client's request and its outcome.
 *
 * @param client the client's name; a client has one request in flight at a time
 * @param invokedNanos monotonic time just before the request was sent
 * @param returnedNanos monotonic time just after the response, or {@link Long#MAX_VALUE} if the
 *     outcome is unknown
 */
public record Operation(
    String client,
    String key,
    Request request,
    OperationResult outcome,
    long invokedNanos,
    long returnedNanos) {

  public boolean isUnknown() {
    return outcome instanceof OperationResult.Unknown;
  }

  public boolean isAcknowledgedWrite() {
    return request.isWrite() && outcome instanceof OperationResult.Done;
  }

  /** Returns the value to write, or null for reads and deletes. */
  public String value() {
    if (request instanceof Request.Write write) {
      return write.value();
    }
    if (request instanceof Request.CompareAndSet swap) {
      return swap.value();
    }
    return request instanceof Request.Create create ? create.value() : null;
  }

  @Override
  public String toString() {
    return String.format(
        "%13d %13s %-12s %-10s %s -> %s",
        invokedNanos / 1000,
        isUnknown() ? "-" : Long.toString(returnedNanos / 1000),
        client,
        key,
        request,
        outcome);
  }
}
