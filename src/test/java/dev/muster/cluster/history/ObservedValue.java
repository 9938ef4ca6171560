package dev.muster.cluster.history;

/**
 * A key's value at one revision, as a watcher or a reader received it.
 *
 * @param value null if the revision deleted the key
 */
public record ObservedValue(long revision, String key, String value) {

  @Override
  public String toString() {
    return revision + " " + key + (value == null ? " deleted" : " = '" + value + "'");
  }
}
