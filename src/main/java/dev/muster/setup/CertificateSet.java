package dev.muster.setup;

import dev.muster.certificate.Validity;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.KeyPurposeId;

/**
 * Plans the files of one CA, and the certificates that it issues to the nodes. With the kind {@code
 * https}, these are {@code https-ca.crt} and, for example, {@code n1/https.crt}, each with its key.
 */
final class CertificateSet {
  private final SetupFiles files;
  private final String kind;
  private final List<KeyPurposeId> purposes;
  private final Instant now;
  private final Duration lifetime;
  private final Consumer<String> warnings;

  CertificateSet(
      SetupFiles files,
      String kind,
      List<KeyPurposeId> purposes,
      Instant now,
      Duration lifetime,
      Consumer<String> warnings) {
    this.files = files;
    this.kind = kind;
    this.purposes = purposes;
    this.now = now;
    this.lifetime = lifetime;
    this.warnings = warnings;
  }

  String caFile() {
    return kind + "-ca.crt";
  }

  private String caKeyFile() {
    return kind + "-ca.key";
  }

  /** Creates the CA, unless the directory has its certificate. */
  void createAuthority() throws IOException, GeneralSecurityException {
    if (!files.has(caFile())) {
      files.create(caKeyFile(), Key.generate());
      files.create(
          caFile(), Authority.create("muster-" + kind + "-ca", files.readKey(caKeyFile()), now));
    }
  }

  /**
   * Issues a node's certificate if it is missing, expires soon, lacks a host or does not fit the
   * node's key, or if {@code renew} is set. The new certificate keeps the key and the hosts of the
   * old one. A certificate from another CA belongs to the operator, and is never replaced.
   */
  void issue(Node node, List<Host> hosts, boolean renew)
      throws IOException, GeneralSecurityException {
    String file = node.name() + "/" + kind + ".crt";
    String keyFile = node.name() + "/" + kind + ".key";
    Set<GeneralName> names = new LinkedHashSet<>();
    hosts.forEach(host -> names.add(host.toGeneralName()));
    if (files.has(file)) {
      X509Certificate old = files.readCertificates(file).get(0);
      List<GeneralName> oldNames = Authority.hostsOf(old);
      boolean isDue = renew || Validity.of(old).needsRenewal(now) || !oldNames.containsAll(names);
      if (files.readCertificates(caFile()).stream().noneMatch(ca -> hasIssued(ca, old))) {
        if (isDue) {
          warnings.accept(
              "%s stays as it is, because it is not from the CA in %s. It is valid until %s."
                  .formatted(files.path(file), caFile(), Validity.of(old).end()));
        }
        return;
      }
      if (!isDue && files.has(keyFile) && files.readKey(keyFile).belongsTo(old)) {
        return;
      }
      names.addAll(oldNames);
    }
    files.create(keyFile, Key.generate());
    files.update(
        file,
        authority().issue(node.name(), files.readKey(keyFile), names, purposes, now, lifetime));
  }

  private static boolean hasIssued(X509Certificate ca, X509Certificate certificate) {
    try {
      certificate.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherIssuer) {
      return false;
    }
  }

  /** Returns a CA and those above it, which its file may have in any order. */
  private List<X509Certificate> chainOf(X509Certificate ca) throws IOException {
    List<X509Certificate> others = new ArrayList<>(files.readCertificates(caFile()));
    others.removeIf(other -> !Validity.of(other).end().isAfter(now));
    List<X509Certificate> chain = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(ca);
    while (next.isPresent()) {
      X509Certificate current = next.get();
      chain.add(current);
      others.removeIf(current::equals);
      next =
          Authority.isRoot(current)
              ? Optional.empty()
              : others.stream().filter(other -> hasIssued(other, current)).findFirst();
    }
    return chain;
  }

  /** Loads the CA. Its file has several certificates during a rotation, and the key selects one. */
  private Authority authority() throws IOException {
    Key key = files.readKey(caKeyFile());
    X509Certificate certificate =
        files.readCertificates(caFile()).stream()
            .filter(each -> key.belongsTo(each) && each.getBasicConstraints() >= 0)
            .findFirst()
            .orElseThrow(() ->
                new IOException(
                    "%s is not the key of a CA in %s."
                        .formatted(files.path(caKeyFile()), caFile())));
    var authority = new Authority(chainOf(certificate), key);
    if (!authority.expires().isAfter(now)) {
      throw new IOException(
          "The CA in %s expired at %s.".formatted(files.path(caFile()), authority.expires()));
    }
    if (authority.expires().isBefore(now.plus(lifetime))) {
      warnings.accept(
          "The CA in %s expires at %s, and so do the new certificates."
              .formatted(files.path(caFile()), authority.expires()));
    }
    return authority;
  }
}
