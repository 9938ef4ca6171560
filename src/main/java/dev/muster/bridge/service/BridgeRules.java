package dev.muster.bridge.service;

import static dev.muster.error.MusterException.invalidField;

import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.ConfigSettings;
import dev.muster.bridge.engine.KubernetesSettings;
import dev.muster.certificate.Certificates;
import dev.muster.config.DisplayText;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.outbound.HttpUrl;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.store.core.Limits;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validates a bridge's settings. */
public final class BridgeRules {
  public static final int URLS_MAX = 8;
  public static final int CA_CHARS_MAX = 65_536;
  public static final int SERVICES_MAX = 256;
  public static final int APPLICATIONS_MAX = 256;
  public static final int RETAIN_SECONDS_MIN = 1;
  public static final int RETAIN_SECONDS_MAX = BridgeSettings.RETAIN_SECONDS_MAX;
  public static final int CREDENTIAL_CHARS_MAX = 4_096;
  public static final int SELECTOR_CHARS_MAX = 1_024;

  private static final Pattern SCOPE = Pattern.compile("[A-Za-z0-9._:-]{1,128}");
  private static final Pattern KUBERNETES_NAMESPACE =
      Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");

  /** An object names its application in a label's value. */
  private static final Pattern APPLICATION_GLOB = Pattern.compile("[A-Za-z0-9._*-]{1,63}");

  private BridgeRules() {}

  /**
   * Fails with an error that names the first invalid field. A URL is invalid if the outbound policy
   * does not allow its host, so the check may block on DNS.
   */
  public static void check(
      BridgeSettings settings, @Nullable String credential, OutboundPolicy outbound) {
    if (settings.type() == BridgeSettings.Type.KUBERNETES) {
      checkKubernetes(settings, credential);
    } else if (!settings.kubernetes().equals(KubernetesSettings.NONE)) {
      throw invalidField(
          "type",
          "must be kubernetes to use 'labelSelector', 'configMaps', 'secrets' or 'applications'");
    } else if (settings.url().isEmpty()) {
      throw invalidField("url", "must not be empty");
    }
    Limits.requireAtMost("bridge.urls", settings.urls().size(), URLS_MAX, "URLs");
    List<HttpUrl> urls =
        settings.urls().stream().map(url -> HttpUrl.parse(url, "credential")).toList();
    for (HttpUrl url : urls) {
      if (url.uri().getRawQuery() != null || url.uri().getRawFragment() != null) {
        throw invalidField("url", "must not have a query or a fragment");
      }
    }
    if (!settings.caCertificate().isEmpty()) {
      checkCertificates(settings.caCertificate(), urls);
    }
    Limits.requireBetween("bridge.services", settings.services().size(), 1, SERVICES_MAX, "names");
    for (String glob : settings.services()) {
      if (!DiscoveryLimits.isName(glob.replace('*', 'a'))) {
        throw invalidField("services", "must list service names, in which '*' matches any text");
      }
    }
    Limits.requireBetween(
        "bridge.retainSeconds",
        settings.retainSeconds(),
        BridgeSettings.RETAIN_UNLIMITED,
        RETAIN_SECONDS_MAX,
        "seconds");
    checkScope(settings.type(), "datacenter", settings.datacenter());
    checkScope(settings.type(), "remoteNamespace", settings.remoteNamespace());
    checkScope(settings.type(), "group", settings.group());
    if (settings.config() != null) {
      checkConfig(settings.type(), settings.config());
    }
    if (credential != null) {
      Limits.requireAtMost(
          "bridge.credential", credential.length(), CREDENTIAL_CHARS_MAX, "characters");
      DisplayText.requirePlain("credential", credential);
    }
    urls.forEach(url -> outbound.checkHost("url", url.host()));
  }

  private static void checkKubernetes(BridgeSettings settings, @Nullable String credential) {
    if (settings.exports()) {
      throw invalidField("direction", "must be import for Kubernetes");
    }
    if (!KUBERNETES_NAMESPACE.matcher(settings.remoteNamespace()).matches()) {
      throw invalidField("remoteNamespace", "must be the name of a Kubernetes namespace");
    }
    if (settings.url().isEmpty() && credential != null && !credential.isEmpty()) {
      throw invalidField(
          "credential", "needs 'url'. Without both, the pod's service account is used");
    }
    String selector = settings.kubernetes().labelSelector();
    Limits.requireAtMost(
        "bridge.labelSelector", selector.length(), SELECTOR_CHARS_MAX, "characters");
    DisplayText.requirePlain("labelSelector", selector);
    List<String> applications = settings.kubernetes().applications();
    Limits.requireBetween("bridge.applications", applications.size(), 1, APPLICATIONS_MAX, "names");
    if (!applications.stream().allMatch(APPLICATION_GLOB.asMatchPredicate())) {
      throw invalidField(
          "applications", "must list application names, in which '*' matches any text");
    }
  }

  private static void checkCertificates(String pem, List<HttpUrl> urls) {
    Limits.requireAtMost("bridge.caCertificate", pem.length(), CA_CHARS_MAX, "characters");
    if (urls.stream().noneMatch(HttpUrl::isHttps)) {
      throw invalidField("caCertificate", "applies only to an https:// URL");
    }
    try {
      Certificates.check(pem);
    } catch (IllegalArgumentException invalid) {
      throw invalidField("caCertificate", String.valueOf(invalid.getMessage()));
    }
  }

  /** Checks an optional setting that selects a part of the other registry. */
  private static void checkScope(BridgeSettings.Type type, String field, String value) {
    if (value.isEmpty()) {
      return;
    }
    if (!type.extraSettings().contains(field)) {
      String accepting =
          Stream.of(BridgeSettings.Type.values())
              .filter(other -> other.extraSettings().contains(field))
              .map(BridgeSettings.Type::text)
              .collect(Collectors.joining(" or "));
      throw invalidField(field, "applies only to the type " + accepting);
    }
    if (!SCOPE.matcher(value).matches()) {
      throw invalidField(field, "must be up to 128 characters from A-Z a-z 0-9 . _ : -");
    }
  }

  private static void checkConfig(BridgeSettings.Type type, ConfigSettings config) {
    if (!type.extraSettings().contains("config")) {
      throw invalidField(
          "config", "does not apply to " + type.product() + ", which stores no configuration");
    }
    Limits.requireAtMost(
        "bridge.config.prefixes",
        config.prefixes().size(),
        ConfigSettings.PREFIXES_MAX,
        "prefixes");
    for (String prefix : config.prefixes()) {
      Limits.requireAtMost(
          "bridge.config.prefix", prefix.length(), ConfigSettings.PREFIX_CHARS_MAX, "characters");
      DisplayText.requirePlain("config.prefixes", prefix);
      if (prefix.startsWith("/")) {
        throw invalidField("config.prefixes", "must not have an entry that starts with '/'");
      }
    }
    Limits.requireBetween(
        "bridge.config.intervalSeconds",
        config.intervalSeconds(),
        1,
        ConfigSettings.INTERVAL_SECONDS_MAX,
        "seconds");
    if ((config.followsLabels() || config.followsAccess())
        && (type != BridgeSettings.Type.MUSTER || !config.prefixes().isEmpty())) {
      throw invalidField(
          config.followsAccess() ? "config.access" : "config.labels",
          "applies only to the type muster, without 'config.prefixes'");
    }
    if (config.allowsOvertaking() && type != BridgeSettings.Type.MUSTER) {
      throw invalidField("config.overtaking", "applies only to the type muster");
    }
    if (config.rollout() != null) {
      if (type != BridgeSettings.Type.MUSTER) {
        throw invalidField("config.rollout", "applies only to the type muster");
      }
      config.rollout().toPlan("config.rollout");
    }
  }
}
