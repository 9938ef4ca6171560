/** The types that the Raft protocol, the log and the store use to call each other. */
@NullMarked
package dev.muster.store.raft.spi;

import org.jspecify.annotations.NullMarked;
