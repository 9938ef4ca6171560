/**
 * The audit log. Each node appends hash-chained records to its own files. Forced operations and
 * access changes are also stored as events in the replicated tree.
 */
@NullMarked
package dev.muster.audit;

import org.jspecify.annotations.NullMarked;
