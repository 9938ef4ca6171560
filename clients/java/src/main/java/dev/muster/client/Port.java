package dev.muster.client;

/**
 * An additional, named port of an instance.
 *
 * @param name 1 to 15 characters from {@code a-z 0-9 -}, such as {@code grpc}; unique within the
 *     instance
 * @param protocol such as {@code grpc}; empty if not set
 */
public record Port(String name, int number, String protocol) {}
