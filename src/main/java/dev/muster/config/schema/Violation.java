package dev.muster.config.schema;

/**
 * A schema violation in an item. {@code schema} is the item or folder that the schema is set on.
 *
 * @param pointer a JSON pointer into the content; empty for the root
 * @param line starting at 1; 0 if unknown
 */
public record Violation(String schema, String pointer, int line, String message) {}
