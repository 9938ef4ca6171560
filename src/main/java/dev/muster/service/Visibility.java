package dev.muster.service;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Grant;
import dev.muster.access.permission.Verb;
import dev.muster.access.role.EffectivePermissions;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The part of a collection that a caller may see. Every filtered list gets one from {@link
 * Call#visibility}, and must apply it before it counts entries or picks a cursor.
 *
 * <p>Whether a list is filtered depends only on the caller's grants, so the flag does not disclose
 * whether hidden entries exist.
 */
public final class Visibility {
  public static final Visibility ALL = new Visibility(List.of(Address.ALL), false);

  private final List<Address> granted;
  private final boolean isFiltered;

  /** Creates a page from its entries, the next cursor and {@link #flag}. */
  public interface PageFactory<T, P> {
    P create(List<T> entries, @Nullable String next, @Nullable Boolean filtered);
  }

  private Visibility(List<Address> granted, boolean isFiltered) {
    this.granted = granted;
    this.isFiltered = isFiltered;
  }

  /** Selects the grants that have the verb, or all grants if it is null. */
  static Visibility of(EffectivePermissions permissions, @Nullable Verb verb, Address collection) {
    List<Address> granted =
        permissions.grants().stream()
            .filter(grant -> verb == null || grant.verbs().contains(verb))
            .map(Grant::on)
            .filter(on -> on.overlaps(collection))
            .toList();
    return granted.stream().anyMatch(on -> coversEntries(on, collection))
        ? ALL
        : new Visibility(granted, true);
  }

  /** A grant on {@code configs/*} covers every entry, although it does not cover the collection. */
  private static boolean coversEntries(Address on, Address collection) {
    int depth = collection.segments().size();
    return on.covers(collection)
        || (on.segments().size() == depth + 1 && on.segments().get(depth).equals("*"));
  }

  public boolean isFiltered() {
    return isFiltered;
  }

  /** Returns a response's field {@code filtered}, which a complete list omits. */
  public @Nullable Boolean flag() {
    return isFiltered ? true : null;
  }

  /** Returns the addresses that the caller sees everything below. */
  public List<Address> granted() {
    return granted;
  }

  public boolean includes(Address entry) {
    return !isFiltered || granted.stream().anyMatch(on -> on.covers(entry));
  }

  /** Returns whether the caller sees the entry, or may see something below it. */
  public boolean leadsTo(Address entry) {
    return !isFiltered || granted.stream().anyMatch(on -> on.overlaps(entry));
  }

  public boolean includesItem(String namespace, String item) {
    return !isFiltered || includes(Addresses.item(namespace, item));
  }

  public boolean includesService(String namespace, String service) {
    return !isFiltered || includes(Addresses.service(namespace, service));
  }

  /** Returns the entries that the caller sees. Copies the map only if the list is filtered. */
  public <V> NavigableMap<String, V> retain(
      NavigableMap<String, V> entries, Function<String, Address> address) {
    if (!isFiltered) {
      return entries;
    }
    NavigableMap<String, V> visible = new TreeMap<>(entries);
    visible.keySet().removeIf(name -> !includes(address.apply(name)));
    return visible;
  }
}
