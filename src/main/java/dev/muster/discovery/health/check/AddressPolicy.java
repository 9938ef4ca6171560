package dev.muster.discovery.health.check;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.format.selector.AddressRange;
import dev.muster.outbound.AllowList;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/**
 * The addresses that active checks may reach. Any client that can register an instance chooses
 * where the nodes connect.
 */
public record AddressPolicy(AllowList allowed) {
  public static final String SETTING = "muster.checks.allow";

  private static final String VARIABLE = "MUSTER_CHECKS_ALLOW";

  /** Disables active checks. */
  public static final AddressPolicy NONE = of(List.of());

  public static final AddressPolicy THIS_MACHINE =
      new AddressPolicy(AllowList.thisMachine(SETTING));

  /**
   * Returns a policy that allows these ranges.
   *
   * @throws IllegalArgumentException naming the setting, if a range is invalid
   */
  public static AddressPolicy of(List<String> ranges) {
    return new AddressPolicy(AllowList.of(SETTING, ranges));
  }

  /** See {@link AllowList#ranges}. */
  public List<String> ranges() {
    return allowed.ranges();
  }

  /** Returns whether active checks are disabled. */
  public boolean isDisabled() {
    return allowed.isEmpty();
  }

  /**
   * Rejects a registration whose checks could never run. Host names are checked before each probe
   * instead.
   *
   * @throws InvalidInstanceException naming the operator's setting
   */
  public void checkRegistration(String address, List<CheckSpec> checks) {
    if (checks.isEmpty()) {
      return;
    }
    if (isDisabled()) {
      throw new InvalidInstanceException(
          "checks",
          "active checks are off. To enable them, list the allowed addresses in "
              + SETTING
              + " ("
              + VARIABLE
              + ")");
    }
    checks.forEach(check -> checkTarget(check.settings().port().hostOr(address)));
  }

  private void checkTarget(String address) {
    if (AddressRange.isLiteral(address)) {
      try {
        InetAddress literal = AddressRange.parseLiteral(address);
        if (!allowed.allows(literal)) {
          throw new InvalidInstanceException(
              "checks",
              allowed.rejectionMessage(literal) + " (" + VARIABLE + "), so it cannot be checked");
        }
      } catch (UnknownHostException malformed) {
        throw new InvalidInstanceException("address", "is not an IP address");
      }
    }
  }
}
