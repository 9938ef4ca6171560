/**
 * Mutual TLS 1.3 between members. See {@code docs/internals/decisions/0014-tls-between-members.md}.
 */
@NullMarked
package dev.muster.store.raft.tls;

import org.jspecify.annotations.NullMarked;
