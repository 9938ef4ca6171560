package dev.muster.config.source.git;

/**
 * A commit, with its text shortened for display.
 *
 * @param tree the id of the source's folder, which is the same in commits that do not change it
 * @param author as {@code Name <address>}
 */
public record Commit(String id, String tree, String author, String subject, long timeMillis) {}
