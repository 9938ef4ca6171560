package dev.muster.protocol.zookeeper;

import org.apache.jute.InputArchive;
import org.apache.jute.Record;

/** A response that has no generated Jute class. */
@FunctionalInterface
interface WriteOnlyRecord extends Record {
  @Override
  default void deserialize(InputArchive in, String tag) {
    throw new UnsupportedOperationException("The server does not deserialize responses.");
  }
}
