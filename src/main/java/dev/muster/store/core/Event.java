package dev.muster.store.core;

/**
 * A change to one node. All events of a command have the same revision.
 *
 * @param node the node right after the change or, for a deletion, right before it
 */
public record Event(long revision, Type type, Path path, Node node) {

  public enum Type {
    CREATED(1),
    DATA_CHANGED(2),
    ATTRIBUTES_CHANGED(3),
    DELETED(4);

    private final int number;

    Type(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }
  }

  /** Returns a copy without the node's data, of which {@link #dataBytes} still has the length. */
  public Event withoutData() {
    return new Event(revision, type, path, node.withoutData());
  }

  /** Returns the length of the node's data. */
  public int dataBytes() {
    return node.children().isEmpty() ? (int) node.subtreeDataBytes() : node.data().length();
  }
}
