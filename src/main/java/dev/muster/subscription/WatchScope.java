package dev.muster.subscription;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.TreeAddresses;
import dev.muster.subscription.ClientSummary.TargetType;
import java.util.Arrays;
import java.util.List;

/**
 * The items and services whose clients a caller may see.
 *
 * @param granted the addresses that the caller may read
 */
public record WatchScope(List<Address> granted) {
  public static final WatchScope ALL = new WatchScope(List.of(Address.ALL));

  boolean isAll() {
    return equals(ALL);
  }

  /** Returns whether the caller may read a target. A prefix needs its whole folder. */
  boolean includes(TargetType type, String path) {
    if (isAll()) {
      return true;
    }
    String node = type == TargetType.PREFIX ? path.substring(0, path.lastIndexOf('/')) : path;
    Address address = TreeAddresses.of(Arrays.asList(node.substring(1).split("/", -1)));
    return granted.stream().anyMatch(on -> on.covers(address));
  }
}
