package dev.muster.gitsource;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.muster.config.DisplayText;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.secret.CredentialScope;
import dev.muster.error.MusterException;
import dev.muster.format.Wildcards;
import dev.muster.format.selector.Selector;
import dev.muster.gitsource.git.Exclusions;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Path;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a namespace follows, without the credentials. Unused fields are empty.
 *
 * <p>The fields that a {@link SourceRepository} has too describe the first repository.
 *
 * @param into the folder of the namespace that mirrors it
 * @param canary null to publish a commit to all clients at once
 * @param repositories the further repositories, highest precedence first
 * @param labels the patterns of the branches and tags that get {@link LabelNamespaces}
 * @param overtaking null in a request that omits it, and in a source from before the setting
 * @param charset the {@link SourceCharsets}; null in a request that omits them, and until they are
 *     set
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
    @Nullable Canary canary,
    String pin,
    List<String> exclude,
    List<SourceRepository> repositories,
    List<String> labels,
    int labelsMax,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean overtaking,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> charset) {
  public static final String REF_DEFAULT = "HEAD";
  public static final int INTERVAL_SECONDS_DEFAULT = 30;
  public static final int INTERVAL_SECONDS_MAX = 86_400;
  public static final int LABELS_DEFAULT = 100;
  public static final int LABELS_MAX = 1_000;

  /** The patterns in one list. */
  public static final int PATTERNS_MAX = 100;

  /** The length of a URL, ref, folder or username. */
  public static final int NAME_CHARS_MAX = 1_024;

  /** The length of a credential, of the host keys and of the CA certificates. */
  public static final int KEY_CHARS_MAX = 16_384;

  public SourceSettings { // Stored JSON may omit these.
    pin = Objects.requireNonNullElse(pin, "");
    exclude = Objects.requireNonNullElse(exclude, List.of());
    repositories = Objects.requireNonNullElse(repositories, List.of());
    labelsMax = labels == null ? LABELS_DEFAULT : labelsMax;
    labels = Objects.requireNonNullElse(labels, List.of());
  }

  /** The rollout that a commit's change request starts for each item that it changes. */
  public record Canary(
      String steps, String where, int failures, String service, RolloutChecks checks) {
    public Canary { // Stored JSON may omit the checks.
      checks = Objects.requireNonNullElse(checks, RolloutChecks.NONE);
    }

    public Canary(String steps, String where, int failures, String service) {
      this(steps, where, failures, service, RolloutChecks.NONE);
    }

    /** Returns {@link RolloutPlan#NONE} if the source declines the namespace's default. */
    public RolloutPlan toPlan() {
      if (equals(new Canary("none", "", 0, ""))) {
        return RolloutPlan.NONE;
      }
      RolloutSteps parsed = RolloutSteps.parse(steps);
      if (!parsed.endsWithPromotion()) {
        throw new IllegalArgumentException("needs steps that end with 100, such as 5:10m,100");
      }
      return RolloutPlan.of(parsed, Selector.parse(where), failures)
          .withHealthGate(service)
          .withChecks(checks);
    }
  }

  /** Returns all repositories, highest precedence first. */
  public List<SourceRepository> allRepositories() {
    var first =
        new SourceRepository(
            "", url, ref, pin, folder, exclude, List.of(), username, hostKeys, caCertificate);
    return Stream.concat(Stream.of(first), repositories.stream()).toList();
  }

  /** Compares the settings that apply to the credentials of all repositories with new ones. */
  CredentialScope credentialScope(SourceSettings next) {
    return CredentialScope.compare(this, next)
        .allow("into", "intervalSeconds", "canary", "labelsMax", "overtaking", "charset")
        .allowIf("labels", next.labels.isEmpty())
        // Each repository compares these for its own credential.
        .allow("repositories", "url", "ref", "pin", "folder", "exclude")
        .allow("username", "hostKeys", "caCertificate");
  }

  /** Returns whether other settings mirror the same folders of the same refs to the same items. */
  boolean mirrorsSameAs(SourceSettings other) {
    return into.equals(other.into) && locations().equals(other.locations());
  }

  private Set<List<String>> locations() {
    return allRepositories().stream()
        .map(at -> List.of(at.name(), at.url(), at.ref(), at.folder()))
        .collect(Collectors.toSet());
  }

  /** Returns whether a branch or tag is a label. The last pattern that matches decides. */
  boolean isLabel(String name) {
    return labels.stream()
        .filter(pattern -> Wildcards.matches(pattern.replaceFirst("^!", ""), name))
        .reduce((earlier, later) -> later)
        .filter(pattern -> !pattern.startsWith("!"))
        .isPresent();
  }

  /**
   * Returns the settings of a label's namespace. It rarely polls, because its owner triggers it.
   */
  SourceSettings forLabel(String label) {
    return new SourceSettings(
        url,
        label,
        folder,
        into,
        INTERVAL_SECONDS_MAX,
        username,
        hostKeys,
        caCertificate,
        null,
        "",
        exclude,
        repositories.stream().map(repository -> repository.at(label)).toList(),
        List.of(),
        LABELS_DEFAULT,
        null,
        charset);
  }

  public boolean allowsOvertaking() {
    return Boolean.TRUE.equals(overtaking);
  }

  public List<String> charsetRules() {
    return Objects.requireNonNullElse(charset, List.of());
  }

  /**
   * Fills in an omitted {@link #overtaking} and {@link #charset}, which a stored source keeps. A
   * new source allows overtaking.
   */
  SourceSettings replacing(@Nullable Source stored) {
    SourceSettings before = stored == null ? null : stored.settings();
    return with(
        labels,
        Objects.requireNonNullElse(overtaking, before == null || before.allowsOvertaking()),
        charset != null || before == null ? charset : before.charset);
  }

  SourceSettings withoutLabels() {
    return with(List.of(), overtaking, charset);
  }

  SourceSettings withCharset(List<String> rules) {
    return with(labels, overtaking, rules);
  }

  private SourceSettings with(
      List<String> newLabels, @Nullable Boolean newOvertaking, @Nullable List<String> newCharset) {
    return new SourceSettings(
        url,
        ref,
        folder,
        into,
        intervalSeconds,
        username,
        hostKeys,
        caCertificate,
        canary,
        pin,
        exclude,
        repositories,
        newLabels,
        labelsMax,
        newOvertaking,
        newCharset);
  }

  /**
   * Returns a test for the items that the source leaves alone, because their files are excluded.
   */
  public Predicate<String> excludedItems() {
    Map<String, Exclusions> byPrefix = new HashMap<>();
    allRepositories().forEach(at -> byPrefix.put(at.prefix(), new Exclusions(at.exclude())));
    return item -> {
      if (!item.startsWith(prefix()) || item.equals(RepositoryLayout.ITEM)) {
        return false;
      }
      String path = item.substring(prefix().length());
      String top = path.substring(0, path.indexOf('/') + 1);
      String repository = byPrefix.containsKey(top) ? top : "";
      return byPrefix
          .getOrDefault(repository, Exclusions.NONE)
          .contains(path.substring(repository.length()));
    };
  }

  /** Returns the name of the repository that an item comes from, which is empty for the first. */
  String repositoryOf(String item) {
    return repositories.stream()
        .filter(repository -> item.startsWith(repository.prefix()))
        .map(SourceRepository::name)
        .findFirst()
        .orElse("");
  }

  /** Returns the prefix of the items that the source manages. */
  public String prefix() {
    return into.isEmpty() ? "" : into + '/';
  }

  /** Throws a {@link MusterException} that names the first invalid field. */
  void validate() {
    Limits.requireAtMost(
        "source.repositories",
        repositories.size() + 1,
        RepositoryLayout.REPOSITORIES_MAX,
        "repositories");
    Set<String> names = new HashSet<>();
    for (SourceRepository repository : repositories) {
      if (!NamespaceNodes.isName(repository.name()) || !names.add(repository.name())) {
        throw MusterException.invalidField(
            "repositories", "needs a unique 'name' for each, of " + NamespaceNodes.NAME_RULE);
      }
    }
    allRepositories().forEach(SourceRepository::validate);
    checkName("into", into, SourceSettings::checkFolder);
    if (!into.isEmpty() && !repositories.isEmpty()) {
      throw MusterException.invalidField("into", "cannot be combined with 'repositories'");
    }
    checkPatterns("charset", charsetRules(), rule -> new SourceCharsets(List.of(rule)));
    checkPatterns("labels", labels, SourceSettings::checkWord);
    Limits.requireBetween("source.labelsMax", labelsMax, 1, LABELS_MAX, "labels");
    Limits.requireBetween(
        "source.intervalSeconds", intervalSeconds, 1, INTERVAL_SECONDS_MAX, "seconds");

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

  static void checkPatterns(String field, List<String> patterns, Consumer<String> parser) {
    Limits.requireAtMost("source." + field, patterns.size(), PATTERNS_MAX, "patterns");
    for (String pattern : patterns) {
      checkName(field, Objects.requireNonNullElse(pattern, ""), parser);
    }
  }

  static void checkName(String field, String value, Consumer<String> parser) {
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

  static void checkWord(String pattern) {
    require(pattern.matches("(?U)\\S+"), "needs patterns that are not empty and have no spaces");
  }

  static void checkFolder(String folder) {
    require(!folder.startsWith("/") && !folder.endsWith("/"), "must not start or end with '/'");
    Path.of("/" + folder);
  }

  static void require(boolean condition, String rule) {
    if (!condition) {
      throw new IllegalArgumentException(rule);
    }
  }
}
