package dev.muster.config.schema;

/**
 * A violation of the schema of the target {@code schema}.
 *
 * @param pointer a JSON pointer into the content; empty for the root
 * @param line starting at 1; 0 if unknown
 */
public record Violation(String schema, String pointer, int line, String message) {}
