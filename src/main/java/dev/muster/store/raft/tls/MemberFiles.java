package dev.muster.store.raft.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * By what a member is known, and knows the others: PEM files.
 *
 * @param certificate its own, followed by those between it and the CA's
 * @param key the certificate's, without a password
 * @param ca the certificates of those who say who is a member
 * @param name a DNS name that the certificates of all members have; null if every certificate of
 *     the CA is a member's
 */
public record MemberFiles(Path certificate, Path key, Path ca, @Nullable String name) {}
