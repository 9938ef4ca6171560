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
}
