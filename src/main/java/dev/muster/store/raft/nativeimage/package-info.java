/**
 * GraalVM substitutions for JGroups code that links absent libraries
 * (docs/tutorial/installation.md).
 */
@NullMarked
package dev.muster.store.raft.nativeimage;

import org.jspecify.annotations.NullMarked;
