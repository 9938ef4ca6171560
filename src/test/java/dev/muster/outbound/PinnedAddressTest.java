package dev.muster.outbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class PinnedAddressTest {
  private static RequestOptions request(String address, String name) throws UnknownHostException {
    return new PinnedAddress(InetAddress.getByName(address), name, 8443).request(HttpMethod.GET);
  }

  @Test
  void addressesTheCheckedAddressUnderTheServersName() throws UnknownHostException {
    RequestOptions request = request("127.0.0.2", "localhost");
    assertEquals("127.0.0.2", request.getServer().hostAddress());
    assertEquals("localhost", request.getServer().hostName());
    assertEquals("localhost", request.getHost());
    assertFalse(request.getFollowRedirects());
  }

  @Test
  void bracketsAnIpv6Host() throws UnknownHostException {
    assertEquals("[::1]:8443", request("::1", "::1").getHeaders().get("host"));
  }
}
