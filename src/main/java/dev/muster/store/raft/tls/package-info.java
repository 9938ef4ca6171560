/**
 * What members say to each other, encrypted, and who may say it: TLS 1.3 with a certificate on both
 * sides. {@code docs/decisions/0014-tls-between-members.md} gives the reasons.
 */
@NullMarked
package dev.muster.store.raft.tls;

import org.jspecify.annotations.NullMarked;
