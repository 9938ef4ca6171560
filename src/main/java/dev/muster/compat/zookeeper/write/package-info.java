/** Translates a client's write or multi request into one store command. */
@NullMarked
package dev.muster.compat.zookeeper.write;

import org.jspecify.annotations.NullMarked;
