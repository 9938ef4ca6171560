/**
 * What a native image needs that reflection cannot tell it: parts of JGroups are replaced that link
 * libraries which Muster does not have. On a JVM nothing here is loaded. See {@code
 * docs/native.md}.
 */
@NullMarked
package dev.muster.store.raft.nativeimage;

import org.jspecify.annotations.NullMarked;
