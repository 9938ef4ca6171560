package dev.muster.spring.discovery;

import dev.muster.client.internal.framework.LocalAddress;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The address that the application registers: the configured one, the web server's, or the one that
 * Spring Cloud selects for every registry.
 */
record RegisteredAddress(Environment environment, @Nullable String configured) {
  private static final String PREFERRED_NETWORKS = "spring.cloud.inetutils.preferred-networks";

  String value() {
    return Optional.ofNullable(configured)
        .or(() -> bindAddress().map(LocalAddress::text))
        .orElseGet(() -> environment.getRequiredProperty("spring.cloud.client.ip-address"));
  }

  /** Returns why callers may be unable to reach the address, and the setting to change. */
  Optional<String> warning() {
    return bindAddress().isPresent()
        ? Optional.empty()
        : LocalAddress.loopbackWarning(value()).or(this::interfaceWarning);
  }

  private Optional<InetAddress> bindAddress() {
    return Optional.ofNullable(
            Binder.get(environment).bind("server.address", InetAddress.class).orElse(null))
        .filter(address -> !address.isAnyLocalAddress());
  }

  private Optional<String> interfaceWarning() {
    if (configured != null || !list(PREFERRED_NETWORKS, String.class).isEmpty()) {
      return Optional.empty();
    }
    return LocalAddress.facing(list("muster.url", URI.class))
        .filter(facing -> LocalAddress.isExternal(facing) && isOnAnotherInterface(facing))
        .map(facing ->
            "Registering %s, but this host reaches Muster from %s. Choose the address that callers can reach with %s or muster.registration.address"
                .formatted(value(), LocalAddress.text(facing), PREFERRED_NETWORKS));
  }

  private boolean isOnAnotherInterface(InetAddress address) {
    try {
      NetworkInterface owner = NetworkInterface.getByInetAddress(address);
      return owner != null
          && owner.inetAddresses().map(LocalAddress::text).noneMatch(value()::equals);
    } catch (SocketException e) {
      return false;
    }
  }

  private <T> List<T> list(String setting, Class<T> type) {
    return Binder.get(environment).bind(setting, Bindable.listOf(type)).orElse(List.of());
  }
}
