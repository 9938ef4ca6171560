/** Reads and watches of znodes. A client gets a watch event before it can read the change. */
@NullMarked
package dev.muster.compat.zookeeper.read;

import org.jspecify.annotations.NullMarked;
