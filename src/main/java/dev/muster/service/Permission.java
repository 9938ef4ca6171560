package dev.muster.service;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import org.jspecify.annotations.Nullable;

/**
 * A verb on an address.
 *
 * @param verb null for any verb at or below the address
 */
public record Permission(@Nullable Verb verb, Address resource) {}
