package dev.muster.config.schema;

/**
 * A schema violation.
 *
 * @param schema the schema's target
 * @param pointer a JSON pointer into the content; empty for the root
 * @param line starting at 1; 0 if unknown
 * @param message one sentence
 */
public record Violation(String schema, String pointer, int line, String message) {}
