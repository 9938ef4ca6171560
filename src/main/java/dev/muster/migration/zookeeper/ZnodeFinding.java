package dev.muster.migration.zookeeper;

/** A znode that was not imported, or that differs between two servers. */
public record ZnodeFinding(String path, String reason) {}
