package dev.muster.protocol.rest.config.effective;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.error.MusterException;
import dev.muster.format.edit.EnvText;
import dev.muster.service.config.effective.AppQuery;
import dev.muster.service.config.effective.ConfigServerSettings;
import jakarta.ws.rs.DefaultValue;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters that select an effective configuration and its format. */
public record EffectiveParams(
    @RestPath String namespace,
    @RestPath String app,
    @Parameter(description = "Comma-separated profiles. Later profiles override earlier ones")
        @RestQuery
        @Nullable String profile,
    @Parameter(description = "The client's labels, for example `zone=a,tier=gold`") @RestQuery
        @Nullable String labels,
    @Parameter(
            description =
                "The output format. Only `json` includes the origin of each value. `typed` is nested JSON with numbers and booleans, and `env` a `.env` file. `spring` returns the property sources that Spring Cloud Config Server would")
        @RestQuery
        @Schema(enumeration = {"json", "properties", "yaml", "flat", "typed", "env", "spring"})
        @DefaultValue("json")
        String as,
    @Parameter(description = "The start of each variable's name, such as `APP_`. Requires `as=env`")
        @RestQuery
        @Nullable String envPrefix,
    @Parameter(description = "`false` leaves references unresolved")
        @RestQuery
        @DefaultValue("true")
        boolean resolve,
    @Parameter(
            description =
                "Comma-separated items to use below the application's layers; `name?` is optional")
        @RestQuery
        @Nullable String items,
    @Parameter(description = "File extensions of the application's layers, lowest first, or `none`")
        @RestQuery
        @Nullable String extensions,
    @Parameter(description = "Comma-separated items to read as `.env` files, above all layers")
        @RestQuery
        @Nullable String envFiles,
    @Parameter(
            description =
                "`true` leaves out the secrets that the caller may not reveal, and lists them in `ignored`. They may override any value. Requires `as=json`")
        @RestQuery
        boolean partial) {
  private static final Pattern EXTENSION_LIST = Pattern.compile("\\w[\\w.-]*(,\\w[\\w.-]*){0,15}");
  private static final Pattern LABEL =
      Pattern.compile(
          "([A-Za-z0-9][A-Za-z0-9._/-]{0,%1$d})=([^,\\p{Cntrl}]{0,%2$d})"
              .formatted(EffectiveLimits.NAME_CHARS_MAX - 1, EffectiveLimits.NAME_CHARS_MAX));

  /** Returns whether the format has value origins. Only that one can report omitted secrets. */
  boolean isDetailed() {
    return as.equals("json");
  }

  /** Returns the validated prefix of the variables, or "" if there is none. */
  String variablePrefix() {
    if (envPrefix == null) {
      return "";
    }
    if (!as.equals("env")) {
      throw MusterException.invalidParameter("envPrefix", "requires as=env");
    }
    return EnvText.requirePrefix(
        envPrefix, rule -> MusterException.invalidParameter("envPrefix", rule));
  }

  private boolean isPartial() {
    if (partial && !isDetailed()) {
      throw MusterException.invalidParameter("partial", "requires as=json");
    }
    return partial;
  }

  AppQuery query() {
    return new AppQuery(
        new ClientSpec(
                namespace,
                app,
                parseProfiles(profile),
                parseLabels(labels),
                parseItems("items", items),
                parseExtensions(extensions))
            .withEnvFiles(parseItems("envFiles", envFiles)),
        resolve,
        isPartial());
  }

  /** Returns whether the request chooses the loader or the layers itself. */
  boolean hasOwnRules() {
    return isSpring() || items != null || extensions != null || envFiles != null;
  }

  boolean isSpring() {
    return as.equals("spring");
  }

  /** Returns the query that a Config Server client with these parameters would cause. */
  AppQuery springQuery(ConfigServerSettings settings) {
    if (items != null || extensions != null || envFiles != null) {
      throw MusterException.invalidParameter(
          "as", "must not be spring with items, extensions or envFiles");
    }
    if (app.contains("*")) {
      throw MusterException.invalidParameter("app", "must not contain '*'");
    }
    List<String> requested = parseProfiles(profile);
    List<String> profiles = requested.isEmpty() ? List.of("default") : requested;
    ClientSpec client =
        new ClientSpec(
            namespace,
            app,
            profiles,
            parseLabels(labels),
            List.of(),
            ClientSpec.EXTENSIONS,
            List.of(),
            settings.rules(List.of(app), profiles, null));
    return new AppQuery(client, false, isPartial());
  }

  private static List<String> parseProfiles(@Nullable String text) {
    List<String> profiles = new ArrayList<>();
    for (String profile : split(text)) {
      if (!ClientSpec.isProfile(profile) || profiles.contains(profile)) {
        throw MusterException.invalidParameter(
            "profile", "must be distinct comma-separated names, each " + ClientSpec.PROFILE_RULE);
      }
      profiles.add(profile);
    }
    if (profiles.size() > EffectiveLimits.PROFILES_MAX) {
      throw MusterException.invalidParameter(
          "profile", "must have at most " + EffectiveLimits.PROFILES_MAX + " names");
    }
    return profiles;
  }

  private static SortedMap<String, String> parseLabels(@Nullable String text) {
    SortedMap<String, String> labels = new TreeMap<>();
    for (String label : split(text)) {
      var matcher = LABEL.matcher(label);
      if (!matcher.matches() || labels.put(matcher.group(1), matcher.group(2)) != null) {
        throw MusterException.invalidParameter(
            "labels", "must be name=value pairs with distinct names, such as zone=a,tier=gold");
      }
    }
    if (labels.size() > EffectiveLimits.LABELS_MAX) {
      throw MusterException.invalidParameter(
          "labels", "must have at most " + EffectiveLimits.LABELS_MAX + " labels");
    }
    return labels;
  }

  private static List<String> parseItems(String parameter, @Nullable String text) {
    List<String> items = List.of(split(text));
    if (items.contains("") || items.size() > EffectiveLimits.LAYERS_MAX) {
      throw MusterException.invalidParameter(
          parameter, "must be up to " + EffectiveLimits.LAYERS_MAX + " comma-separated item names");
    }
    return items;
  }

  private static List<String> parseExtensions(@Nullable String text) {
    if (text == null) {
      return ClientSpec.EXTENSIONS;
    }
    if (!EXTENSION_LIST.matcher(text).matches()) {
      throw MusterException.invalidParameter(
          "extensions", "must be 'none' or up to 16 file extensions, such as yaml,properties");
    }
    return text.equals("none") ? List.of() : Stream.of(split(text)).distinct().toList();
  }

  private static String[] split(@Nullable String text) {
    return text == null || text.isEmpty() ? new String[0] : text.split(",", -1);
  }
}
