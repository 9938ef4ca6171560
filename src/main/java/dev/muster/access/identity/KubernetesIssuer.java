package dev.muster.access.identity;

import dev.muster.certificate.Certificates;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jose4j.json.JsonUtil;
import org.jose4j.lang.JoseException;

/**
 * Reads the issuer name and signing keys of a Kubernetes cluster from its API server. Kubernetes
 * lets every service account do that, so Muster needs no RBAC role.
 *
 * @param caFile the PEM certificates that the API server's certificate must chain to
 * @param tokenFile Muster's own service account token. Both files are read for each fetch, because
 *     the kubelet replaces them
 */
public record KubernetesIssuer(URI apiServer, Path caFile, Path tokenFile) {
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int RESPONSE_BYTES_MAX = 1 << 20;

  /**
   * What a token is verified against.
   *
   * @param jwks the public keys, as a JSON Web Key Set
   */
  public record Keys(String issuer, String jwks) {}

  /** Fetches the keys. Blocks, and contacts only the API server. */
  public Keys fetch() throws IOException, GeneralSecurityException, JoseException {
    SSLSocketFactory tls = Certificates.clientContext(caFile).getSocketFactory();
    String token = Files.readString(tokenFile).strip();
    if (!token.matches("[!-~]+")) { // The JDK would quote an invalid header in its error.
      throw new IOException(tokenFile + " does not contain a token");
    }
    String discovery = get("/.well-known/openid-configuration", tls, token);
    if (!(JsonUtil.parseJson(discovery).get("issuer") instanceof String issuer)) {
      throw new IOException("The discovery document has no issuer");
    }
    // The document's jwks_uri is for clients outside the cluster, and may name another host.
    return new Keys(issuer, get("/openid/v1/jwks", tls, token));
  }

  private String get(String path, SSLSocketFactory tls, String token) throws IOException {
    var connection =
        (HttpsURLConnection) apiServer.resolve(path).toURL().openConnection(Proxy.NO_PROXY);
    try {
      connection.setSSLSocketFactory(tls);
      connection.setInstanceFollowRedirects(false);
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      connection.setRequestProperty("Authorization", "Bearer " + token);
      if (connection.getResponseCode() != 200) {
        throw new IOException("GET " + path + " returned " + connection.getResponseCode());
      }
      return new String(
          connection.getInputStream().readNBytes(RESPONSE_BYTES_MAX), StandardCharsets.UTF_8);
    } finally {
      connection.disconnect();
    }
  }
}
