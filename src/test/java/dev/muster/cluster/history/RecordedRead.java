package dev.muster.cluster.history;

/**
 * The response to a read whose minimum revision was that of the reader's previous response.
 *
 * @param node the node that responded
 * @param stateRevision the store revision at which the read was served
 * @param item the key's value, or null if it did not exist
 */
public record RecordedRead(
    String reader, String node, long stateRevision, String key, ObservedValue item) {}
