package dev.muster.config.schema;

/**
 * A place where a content violates a schema.
 *
 * @param schema its target
 * @param pointer a JSON pointer into the content; empty for the whole
 * @param line of that place, from 1; 0 if unknown
 * @param message one sentence
 */
public record Violation(String schema, String pointer, int line, String message) {}
