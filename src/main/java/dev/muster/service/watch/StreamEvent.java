package dev.muster.service.watch;

/**
 * One event of a stream.
 *
 * @param name such as {@code put}
 * @param data a record, a map, or the bytes of encoded JSON
 */
public record StreamEvent(String name, Object data) {}
