package dev.muster.service;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A list of items or services, which other programs copy.
 *
 * <p>A copy deletes what the list lacks, and released programs that make copies ({@code muster
 * sync}, region bridges) do not know that a list can be filtered. They all read linearizably, so a
 * linearizable list is complete or refused.
 *
 * @param isComplete whether the caller needs to read the whole collection
 */
public record Listing(Call call, Address collection, boolean isComplete) {
  public ServiceOperation start() {
    return isComplete ? call.perform(Action.READ, collection) : call.list(collection);
  }

  /** Never filters a complete list, even if the caller's roles have changed since the check. */
  public Visibility visibility() {
    return isComplete ? Visibility.ALL : call.visibility(collection);
  }

  /**
   * Returns a filter for the names in a stream's events. A stream that starts complete stays so,
   * and ends when the caller may no longer read the whole collection.
   */
  public Predicate<String> eventFilter(Function<String, Address> address) {
    if (!call.isAllowed(Verb.READ, collection)) {
      visibility(); // Marks the response.
      return name -> call.isAllowed(Verb.READ, address.apply(name));
    }
    call.perform(Action.READ, collection);
    return name -> true;
  }
}
