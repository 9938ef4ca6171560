package dev.muster.store.raft.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Ports;
import dev.muster.store.raft.tls.TestAuthority.CertificateSpec;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** Uses the sockets in the same way as JGroups. */
@Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
class MemberSocketFactoryTest {
  private static final TestAuthority CA = new TestAuthority("members");

  /** More than the limit on concurrent handshakes. */
  private static final int SILENT_CLIENTS = 100;

  @TempDir Path directory;
  private final List<Socket> clients = new ArrayList<>();

  @AfterEach
  void close() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
  }

  private MemberSocketFactory sockets(TestAuthority ca, String name) {
    return new MemberSocketFactory(
        ReloadingCredentials.of(ca.issue(directory.resolve(name), CertificateSpec.MEMBER, ca, CA)));
  }

  private static ServerSocket server(ReloadingCredentials credentials) throws IOException {
    ServerSocket server = new MemberSocketFactory(credentials).createServerSocket("test");
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    return server;
  }

  private ReloadingCredentials credentials() {
    return ReloadingCredentials.of(CA.issue(directory.resolve("server")));
  }

  private OutputStream connect(Socket client, ServerSocket server) throws IOException {
    clients.add(client);
    client.connect(server.getLocalSocketAddress(), 30_000);
    return client.getOutputStream();
  }

  @Test
  void thePortIsFreeOnceTheServerIsClosed() throws Exception {
    ReloadingCredentials credentials = credentials();
    int port = Ports.free();
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    for (int i = 0; i < 200; i++) {
      try (ServerSocket server = new MemberSocketFactory(credentials).createServerSocket("test")) {
        server.bind(address);
        assertEquals(port, server.getLocalPort());
      }
    }
  }

  /**
   * JGroups accepts connections one at a time, and waits two seconds for each one's first bytes.
   */
  @Test
  void unauthenticatedClientsAreRejectedAndBlockNoMember() throws Exception {
    try (ServerSocket server = server(credentials())) {
      for (int i = 0; i < SILENT_CLIENTS; i++) {
        connect(new Socket(), server); // Sends nothing.
      }
      connect(new Socket(), server).write("no TLS at all".getBytes(UTF_8));
      MemberSocketFactory others = sockets(new TestAuthority("members"), "stranger");
      OutputStream untrusted = connect(others.createSocket("test"), server);
      untrusted.write("I am ".getBytes(UTF_8));
      try {
        untrusted.write("a stranger".getBytes(UTF_8));
      } catch (IOException expected) {
        // The rejection arrives either on this write or on a later read.
      }
      assertAccepted(sockets(CA, "client"), server);
    }
  }

  /** Retries like a member, because a handshake can time out on a stalled machine. */
  private void assertAccepted(MemberSocketFactory member, ServerSocket server) throws Exception {
    FutureTask<Socket> accepting = new FutureTask<>(server::accept);
    new Thread(accepting).start();
    for (int tries = 0; tries < 3 && !accepting.isDone(); tries++) {
      try {
        OutputStream out = connect(member.createSocket("test"), server);
        out.write("I am ".getBytes(UTF_8));
        out.write("a member".getBytes(UTF_8));
        accepting.get(10, TimeUnit.SECONDS);
      } catch (IOException | TimeoutException e) {
        // Retry.
      }
    }
    try (Socket accepted = accepting.get(0, TimeUnit.SECONDS)) {
      accepted.setSoTimeout(20_000);
      assertEquals("I am a member", new String(accepted.getInputStream().readNBytes(13), UTF_8));
    }
  }

  @Test
  void usesRenewedCertificateForNextConnection() throws Exception {
    ReloadingCredentials renewed = credentials();
    try (ServerSocket server = server(renewed)) {
      assertAccepted(sockets(CA, "client"), server);
      TestAuthority next = new TestAuthority("members");
      next.issue(directory.resolve("server"));
      renewed.checkFiles();
      renewed.checkFiles();
      assertAccepted(
          new MemberSocketFactory(ReloadingCredentials.of(next.issue(directory.resolve("next")))),
          server);
    }
  }

  @Test
  void closesSilentConnection() throws IOException {
    try (ServerSocket server = server(credentials());
        Socket silent = new Socket()) {
      connect(silent, server);
      silent.setSoTimeout(20_000);
      assertEquals(-1, silent.getInputStream().read());
    }
  }
}
