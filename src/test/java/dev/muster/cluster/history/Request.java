package dev.muster.cluster.history;

/** An operation on one key. Values should be unique, so that each read identifies its writer. */
public sealed interface Request {

  record Read() implements Request {}

  record Write(String value) implements Request {}

  /** Writes only while the key's modified revision is the expected one. */
  record CompareAndSet(long expectedRevision, String value) implements Request {}

  /** Writes only while the key does not exist. */
  record Create(String value) implements Request {}

  record Delete() implements Request {}

  /** Returns whether the request can change the key. */
  default boolean isWrite() {
    return !(this instanceof Read);
  }
}
