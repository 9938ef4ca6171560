package dev.muster.store.raft.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files with a member's certificate, key and trusted CAs.
 *
 * @param certificate the member's certificate, followed by any intermediates
 * @param key the unencrypted private key
 * @param name a DNS name that every member's certificate must have; null to accept any
 */
public record MemberTlsFiles(Path certificate, Path key, Path ca, @Nullable String name) {}
