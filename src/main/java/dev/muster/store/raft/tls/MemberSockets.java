package dev.muster.store.raft.tls;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import org.jgroups.util.DefaultSocketFactory;

/** Gives JGroups sockets on which nobody is heard but members. */
public final class MemberSockets extends DefaultSocketFactory {
  private final RenewedCredentials credentials;
  private final Refusals refusals = new Refusals();

  public MemberSockets(RenewedCredentials credentials) {
    super(credentials.current().context()); // whatever else JGroups may open speaks TLS as well
    this.credentials = credentials;
  }

  @Override
  public Socket createSocket(String service) {
    return new MemberSocket(credentials, refusals);
  }

  @Override
  public ServerSocket createServerSocket(String service) throws IOException {
    return new MemberServerSocket(credentials, refusals);
  }
}
