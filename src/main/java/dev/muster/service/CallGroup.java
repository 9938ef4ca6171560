package dev.muster.service;

import java.util.HashSet;
import java.util.Set;

/**
 * The calls of one request that has several entries. Each entry is authorized and audited on its
 * own, but the request counts only once towards the rate limits of its caller and of each
 * namespace. Thread-safe.
 */
public final class CallGroup {
  private final Call request;
  private final Set<String> countedNamespaces = new HashSet<>(2);

  /** Creates a group whose first member is the request's own call. */
  public CallGroup(Call request) {
    this.request = request;
    request.join(this);
  }

  /** Returns a new call, which has the identity that the request was last authenticated with. */
  public Call newEntry() {
    return request.entry(this);
  }

  /** Returns true once for each namespace. */
  synchronized boolean countsTowards(String namespace) {
    return countedNamespaces.add(namespace);
  }
}
