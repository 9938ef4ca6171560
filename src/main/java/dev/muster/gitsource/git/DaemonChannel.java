package dev.muster.gitsource.git;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.Socket;
import org.eclipse.jgit.transport.PacketLineOut;

/** The {@code git://} transport, which has neither authentication nor encryption. */
final class DaemonChannel implements Channel {
  private final GitUrl url;
  private final FetchBudget budget;
  private final Socket socket = new Socket(Proxy.NO_PROXY);

  DaemonChannel(GitUrl url, FetchBudget budget) {
    this.url = url;
    this.budget = budget;
  }

  @Override
  public void open() throws IOException {
    int timeoutMillis = (int) budget.idle().toMillis();
    socket.connect(budget.address(url), timeoutMillis);
    socket.setSoTimeout(timeoutMillis);
    PacketLineOut request = new PacketLineOut(output());
    request.writeString(
        "git-upload-pack %s\0host=%s:%d\0\0version=2\0"
            .formatted(url.path(), url.bracketedHost(), url.port()));
    request.flush();
  }

  @Override
  public InputStream input() throws IOException {
    return new BufferedInputStream(budget.metered(socket.getInputStream()));
  }

  @Override
  public OutputStream output() throws IOException {
    return new BufferedOutputStream(socket.getOutputStream());
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
