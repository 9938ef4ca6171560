package dev.muster.service;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import org.jspecify.annotations.Nullable;

/**
 * A verb on an address.
 *
 * @param verb null for any verb
 * @param orBelow whether a grant on something below the address is enough
 */
public record Permission(@Nullable Verb verb, Address resource, boolean orBelow) {
  /** Requires a verb on the whole address, or for null any verb at or below it. */
  public Permission(@Nullable Verb verb, Address resource) {
    this(verb, resource, verb == null);
  }
}
