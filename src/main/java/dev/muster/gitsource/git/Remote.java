package dev.muster.gitsource.git;

/**
 * A repository and what it takes to connect to it. Unused fields are empty.
 *
 * @param credential the HTTP password or token, or the SSH private key
 * @param hostKeys the SSH server's keys, as in a {@code known_hosts} file
 * @param caCertificate the PEM certificates to trust instead of the JVM's
 */
public record Remote(
    GitUrl url, String username, String credential, String hostKeys, String caCertificate) {
  @Override
  public String toString() {
    return url.origin(); // Omits the credential.
  }
}
