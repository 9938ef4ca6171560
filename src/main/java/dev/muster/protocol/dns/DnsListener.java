package dev.muster.protocol.dns;

/** Observes queries for metrics. Called on event loops and workers, so it must not block. */
public interface DnsListener {
  /**
   * Called for each response.
   *
   * @param type a common query type, {@code other}, or {@code none} without a question
   * @param rcode such as {@code NOERROR} or {@code NXDOMAIN}
   */
  void onResponse(String transport, String type, String rcode);

  /**
   * Called when a message gets no response, because it is not a query or the node is overloaded.
   */
  void onDrop(String transport);
}
