package dev.muster.compat.consul.kv;

import dev.muster.access.permission.Address;
import dev.muster.service.Addresses;
import dev.muster.store.core.Bytes;

/**
 * One operation of a transaction. Each verb ignores the fields that it does not need.
 *
 * @param key the prefix, for an operation on a tree
 * @param index the expected modify index
 */
public record KvOperation(
    KvVerb verb, String key, Bytes value, long flags, long index, String session) {
  public enum KvVerb {
    SET,
    /** Sets the key if it has the index or, for index 0, if it is absent. */
    CAS,
    LOCK,
    UNLOCK,
    DELETE,
    DELETE_CAS,
    DELETE_TREE,
    GET,
    GET_OR_EMPTY,
    GET_TREE,
    CHECK_INDEX,
    CHECK_SESSION,
    CHECK_NOT_EXISTS;

    public boolean isTree() {
      return this == GET_TREE || this == DELETE_TREE;
    }

    boolean isSet() {
      return this == SET || this == CAS || this == LOCK || this == UNLOCK;
    }

    /** Returns whether the operation succeeds whatever value the key has. */
    boolean ignoresValue() {
      return this == SET || this == DELETE || this == LOCK || this == UNLOCK;
    }

    boolean isWrite() {
      return isSet() || this == DELETE || this == DELETE_CAS || this == DELETE_TREE;
    }
  }

  /** Returns the address of the key, or of the folder that contains a tree. */
  Address address(String namespace) {
    return verb.isTree()
        ? new KeyPrefix(namespace, key).address()
        : Addresses.item(namespace, KeyNames.item(key));
  }
}
