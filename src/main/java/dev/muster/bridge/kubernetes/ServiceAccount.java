package dev.muster.bridge.kubernetes;

import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The API server of the cluster in which this node runs, and the files with which its pod signs in.
 */
public record ServiceAccount(URI apiServer, Path caFile, Path tokenFile) {
  /**
   * Returns a client for one request. The files are read each time, because the kubelet replaces
   * them.
   */
  RemoteServer connect(OutboundHttp http) {
    return RemoteServer.withToken(http, apiServer.toString(), read(tokenFile).strip())
        .trusting(read(caFile));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException missing) {
      throw new RemoteException(
          "Cannot read " + file + ": mount the pod's service account token, or set 'url'");
    }
  }
}
