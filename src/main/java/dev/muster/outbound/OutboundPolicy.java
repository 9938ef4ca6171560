package dev.muster.outbound;

import dev.muster.error.MusterException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/**
 * Applies {@code muster.outbound.allow} to the servers that administrators configure, such as Git
 * sources and webhooks. Both methods may block on DNS.
 */
public record OutboundPolicy(AllowList allowed) {
  public static final String SETTING = "muster.outbound.allow";

  private static final String HINT =
      "List the allowed address ranges in " + SETTING + " (MUSTER_OUTBOUND_ALLOW)";

  public static OutboundPolicy of(String... ranges) {
    return new OutboundPolicy(AllowList.of(SETTING, List.of(ranges)));
  }

  /**
   * Checks a host when it is configured. A name that does not resolve yet is accepted, because
   * {@link #resolve} checks it before each connection.
   *
   * @param field the request's field that contains the host
   * @throws MusterException with {@code invalid-field}, naming the setting
   */
  public void checkHost(String field, String host) {
    if (allowed.isEmpty()) {
      throw MusterException.field(field, "Outbound connections are off. " + HINT + ".");
    }
    try {
      resolve(host);
    } catch (AddressRejectedException rejected) {
      throw MusterException.field(
          field, "Field '" + field + "' is invalid: " + rejected.getMessage() + ".");
    } catch (UnknownHostException notYet) {
      // Reported by the first connection attempt.
    }
  }

  /**
   * Returns an allowed address of a host name or IP address. Connect to that address and not to the
   * name, which a second lookup could resolve differently.
   */
  public InetAddress resolve(String host) throws UnknownHostException, AddressRejectedException {
    return allowed.selectAddress(List.of(InetAddress.getAllByName(host)));
  }
}
