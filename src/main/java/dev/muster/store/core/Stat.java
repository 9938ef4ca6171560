package dev.muster.store.core;

/**
 * A node's metadata, a superset of ZooKeeper's {@code Stat}. As in ZooKeeper, the counters are
 * {@code int}s and wrap around.
 *
 * @param createdRevision the revision that created the node, which can serve as a fencing token
 * @param modifiedRevision the last revision that set the data or attributes
 * @param childrenRevision the last revision that created the node, or created or deleted a child
 * @param subtreeRevision the last revision that changed the subtree, including deletions
 * @param version the number of times that the data was set since creation
 * @param attributesVersion the number of times that the attributes or ACL were set since creation
 * @param childrenCreated the number of children ever created or skipped, which is the next
 *     sequential suffix
 */
public record Stat(
    long createdRevision,
    long createdMillis,
    long modifiedRevision,
    long modifiedMillis,
    long childrenRevision,
    long childrenMillis,
    long subtreeRevision,
    int version,
    int attributesVersion,
    int childrenCreated,
    NodeLifetime lifetime) {

  public static final Stat ROOT = new Stat(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, NodeLifetime.persistent());

  static Stat created(long revision, long timeMillis, NodeLifetime lifetime) {
    return new Stat(
        revision,
        timeMillis,
        revision,
        timeMillis,
        revision,
        timeMillis,
        revision,
        0,
        0,
        0,
        lifetime);
  }

  Stat recreated(long revision) {
    return new Stat(
        revision,
        createdMillis,
        revision,
        modifiedMillis,
        revision,
        childrenMillis,
        revision,
        version,
        attributesVersion,
        childrenCreated,
        lifetime);
  }

  Stat withDataSet(long revision, long timeMillis) {
    return modified(revision, timeMillis, version + 1, attributesVersion);
  }

  Stat withAttributesSet(long revision, long timeMillis) {
    return modified(revision, timeMillis, version, attributesVersion + 1);
  }

  /** Counts an ACL change, which leaves the modified revision alone, as in ZooKeeper. */
  Stat withAclSet(long revision) {
    return withSubtreeRevision(revision, attributesVersion + 1);
  }

  private Stat modified(long revision, long timeMillis, int newVersion, int newAttributesVersion) {
    return new Stat(
        createdRevision,
        createdMillis,
        revision,
        timeMillis,
        childrenRevision,
        childrenMillis,
        revision,
        newVersion,
        newAttributesVersion,
        childrenCreated,
        lifetime);
  }

  Stat childCreated(long revision, long timeMillis) {
    return childrenChanged(revision, timeMillis, childrenCreated + 1);
  }

  Stat childDeleted(long revision, long timeMillis) {
    return childrenChanged(revision, timeMillis, childrenCreated);
  }

  Stat sequenceSkipped(long revision, long timeMillis, int next) {
    return childrenChanged(revision, timeMillis, Math.max(childrenCreated, next));
  }

  private Stat childrenChanged(long revision, long timeMillis, int newChildrenCreated) {
    return new Stat(
        createdRevision,
        createdMillis,
        modifiedRevision,
        modifiedMillis,
        revision,
        timeMillis,
        revision,
        version,
        attributesVersion,
        newChildrenCreated,
        lifetime);
  }

  Stat descendantChanged(long revision) {
    return withSubtreeRevision(revision, attributesVersion);
  }

  private Stat withSubtreeRevision(long revision, int newAttributesVersion) {
    return new Stat(
        createdRevision,
        createdMillis,
        modifiedRevision,
        modifiedMillis,
        childrenRevision,
        childrenMillis,
        revision,
        version,
        newAttributesVersion,
        childrenCreated,
        lifetime);
  }
}
