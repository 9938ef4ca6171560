package dev.muster.store.raft.tls;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import org.jgroups.util.DefaultSocketFactory;

/** Creates JGroups sockets that require mutual TLS. */
public final class MemberSocketFactory extends DefaultSocketFactory {
  private final ReloadingCredentials credentials;
  private final HandshakeFailureLog failureLog = new HandshakeFailureLog();

  public MemberSocketFactory(ReloadingCredentials credentials) {
    super(credentials.current().context()); // Any other socket that JGroups opens uses TLS too.
    this.credentials = credentials;
  }

  @Override
  public Socket createSocket(String service) {
    return new MemberSocket(credentials, failureLog);
  }

  @Override
  public ServerSocket createServerSocket(String service) throws IOException {
    return new MemberServerSocket(credentials, failureLog);
  }
}
