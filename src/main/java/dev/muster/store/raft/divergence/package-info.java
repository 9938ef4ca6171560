/** Detects members whose state differs, by comparing hashes of the applied entries. */
@NullMarked
package dev.muster.store.raft.divergence;

import org.jspecify.annotations.NullMarked;
