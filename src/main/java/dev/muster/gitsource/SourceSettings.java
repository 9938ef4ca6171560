package dev.muster.gitsource;

import dev.muster.config.DisplayText;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.error.MusterException;
import dev.muster.format.selector.Selector;
import dev.muster.gitsource.git.GitUrl;
import dev.muster.gitsource.git.SshKeys;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Path;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.function.Consumer;
import org.eclipse.jgit.lib.Repository;
import org.jspecify.annotations.Nullable;

/**
 * What a namespace follows, without the credentials. Unused fields are empty.
 *
 * @param folder the part of the repository to read
 * @param into the folder of the namespace that mirrors it
 * @param canary null to publish a commit to all clients at once
 */
public record SourceSettings(
    String url,
    String ref,
    String folder,
    String into,
    int intervalSeconds,
    String username,
    String hostKeys,
    String caCertificate,
    @Nullable Canary canary) {
  public static final String REF_DEFAULT = "HEAD";
  public static final int INTERVAL_SECONDS_DEFAULT = 30;
  public static final int INTERVAL_SECONDS_MAX = 86_400;

  /** The length of a URL, ref, folder or username. */
  public static final int NAME_CHARS_MAX = 1_024;

  /** The length of a credential, of the host keys and of the CA certificates. */
  public static final int KEY_CHARS_MAX = 16_384;

  /** The rollout that a commit's change request starts for each item that it changes. */
  public record Canary(String steps, String where, int failures, String service) {
    public RolloutPlan toPlan() {
      RolloutSteps parsed = RolloutSteps.parse(steps);
      if (!parsed.endsWithPromotion()) {
        throw new IllegalArgumentException("needs steps that end with 100, such as 5:10m,100");
      }
      return RolloutPlan.of(parsed, Selector.parse(where), failures).withHealthGate(service);
    }
  }

  public GitUrl gitUrl() {
    return GitUrl.parse(url);
  }

  /** Returns the prefix of the items that the source manages. */
  public String prefix() {
    return into.isEmpty() ? "" : into + '/';
  }

  /** Throws a {@link MusterException} that names the first invalid field. */
  void validate() {
    checkName("url", url, GitUrl::parse);
    checkName("ref", ref, SourceSettings::checkRef);
    checkName("folder", folder, SourceSettings::checkFolder);
    checkName("into", into, SourceSettings::checkFolder);
    checkName("username", username, name -> require(!name.contains(":"), "must not contain ':'"));
    Limits.requireBetween(
        "source.intervalSeconds", intervalSeconds, 1, INTERVAL_SECONDS_MAX, "seconds");
    GitUrl parsed = gitUrl();
    requireOnlyFor("username", username, parsed.isHttp(), "HTTP");
    requireOnlyFor("hostKeys", hostKeys, parsed.isSsh(), "SSH");
    requireOnlyFor("caCertificate", caCertificate, parsed.isHttp(), "HTTP");
    if (parsed.isSsh()) {
      checkKey("hostKeys", hostKeys, SshKeys::hostKeys);
    }
    if (!caCertificate.isEmpty()) {
      checkKey("caCertificate", caCertificate, SourceSettings::checkCertificates);
    }
    Canary rollout = canary;
    if (rollout != null) {
      checkKey("rollout", rollout.steps + rollout.where, text -> rollout.toPlan());
    }
  }

  static void requireOnlyFor(String field, @Nullable String value, boolean applies, String scheme) {
    if (!applies && value != null && !value.isEmpty()) {
      throw MusterException.invalidField(field, "applies only to an " + scheme + " URL");
    }
  }

  static void checkKey(String field, String value, Consumer<String> parser) {
    check(field, value, KEY_CHARS_MAX, parser);
  }

  private static void checkName(String field, String value, Consumer<String> parser) {
    DisplayText.requirePlain(field, value);
    check(field, value, NAME_CHARS_MAX, parser);
  }

  private static void check(String field, String value, int charsMax, Consumer<String> parser) {
    Limits.requireAtMost("source." + field, value.length(), charsMax, "characters");
    try {
      parser.accept(value);
    } catch (IllegalArgumentException invalid) {
      String reason = MusterException.sentence(String.valueOf(invalid.getMessage()));
      throw MusterException.field(field, "Field '" + field + "' is invalid: " + reason);
    }
  }

  private static void checkRef(String ref) {
    require(
        !ref.startsWith("+") && Repository.isValidRefName("refs/" + ref),
        "must be the name of a branch or tag");
  }

  private static void checkFolder(String folder) {
    require(!folder.startsWith("/") && !folder.endsWith("/"), "must not start or end with '/'");
    Path.of("/" + folder);
  }

  private static void checkCertificates(String pem) {
    try {
      var stream = new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8));
      CertificateFactory.getInstance("X.509").generateCertificate(stream);
    } catch (CertificateException malformed) {
      throw new IllegalArgumentException("must be certificates in PEM format", malformed);
    }
    require(!pem.contains("PRIVATE KEY"), "must not contain a private key");
  }

  private static void require(boolean condition, String rule) {
    if (!condition) {
      throw new IllegalArgumentException(rule);
    }
  }
}
