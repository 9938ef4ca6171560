package dev.muster.protocol.rest.config.effective;

import dev.muster.access.Verb;
import dev.muster.config.effective.Client;
import dev.muster.config.effective.Effective;
import dev.muster.config.effective.EffectiveLimits;
import dev.muster.config.effective.Layers;
import dev.muster.config.rollout.Audience;
import dev.muster.core.Bytes;
import dev.muster.format.Format;
import dev.muster.format.edit.PropertyText;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Json;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.config.rollout.RolloutQuery;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What is asked of effective configuration.
 *
 * @param resolve whether references are resolved
 * @param diff whether the answer tells what changes; of a preview
 * @param asker the client as rollouts see it; null if it does not identify itself
 * @param rollouts whether an identified client accepts canary content
 */
public record EffectiveQuestion(
    Query query,
    Client client,
    Form form,
    boolean resolve,
    boolean diff,
    Audience.@Nullable Recipient asker,
    boolean rollouts) {
  public static final String ITEMS = "items";
  public static final String EXTENSIONS = "extensions";
  static final String ROLLOUTS = "rollouts";
  public static final String PROFILE = "profile";
  public static final String LABELS = "labels";
  public static final String AS = "as";
  public static final String RESOLVE = "resolve";
  static final String DIFF = "diff";

  private static final Set<String> PARAMETERS =
      Set.of(Query.CONSISTENCY, PROFILE, LABELS, AS, RESOLVE, ITEMS, EXTENSIONS);

  private static final Pattern EXTENSION_LIST = Pattern.compile("\\w[\\w.-]*(,\\w[\\w.-]*){0,15}");
  private static final Pattern LABEL =
      Pattern.compile(
          "([A-Za-z0-9][A-Za-z0-9._/-]{0,%1$d})=([^,\\p{Cntrl}]{0,%2$d})"
              .formatted(EffectiveLimits.NAME_CHARS_MAX - 1, EffectiveLimits.NAME_CHARS_MAX));

  /** How the configuration is written. */
  enum Form {
    /** With the origin of each property. */
    JSON,
    PROPERTIES,
    YAML,
    /** A JSON object of key to text. */
    FLAT;

    String contentType() {
      return switch (this) {
        case JSON, FLAT -> HttpResult.JSON;
        case PROPERTIES -> Format.PROPERTIES.contentType();
        case YAML -> Format.YAML.contentType();
      };
    }
  }

  /** Encodes a configuration; layers newer than the published revision are shown as previews. */
  byte[] encode(Effective effective, long published) {
    return switch (form) {
      case JSON -> Json.encode(EffectiveJson.of(client, effective, published));
      case PROPERTIES -> PropertyText.properties(effective.values());
      case YAML -> PropertyText.yaml(effective.values());
      case FLAT -> PropertyText.json(effective.values());
    };
  }

  HttpResult response(byte[] encoded) {
    return form == Form.JSON
        ? HttpResult.of(200).withJson(encoded)
        : HttpResult.of(200).withContent(form.contentType(), Bytes.wrap(encoded));
  }

  /** Rejects a partial configuration, except in the form that lists what is missing. */
  Layers requireComplete(Layers layers) {
    if (form != Form.JSON && !layers.withheld().isEmpty()) {
      throw new ServiceException(
              ErrorCode.NOT_ALLOWED,
              "This configuration needs the reveal permission on: "
                  + String.join(", ", layers.withheld()))
          .with("verb", Verb.REVEAL.text());
    }
    return layers;
  }

  static EffectiveQuestion of(RoutingContext context, boolean preview) {
    Set<String> known = new TreeSet<>(PARAMETERS);
    known.add(preview ? DIFF : ROLLOUTS);
    Query query = Query.of(context, known);
    RequestPath path = RequestPath.of(context);
    Audience.Recipient asker = RolloutQuery.asker(context);

    Client client =
        new Client(
            ConfigProblems.namespace(path),
            path.from(5),
            profiles(query.text(PROFILE)),
            labels(query.text(LABELS)),
            items(query.text(ITEMS)),
            extensions(query.text(EXTENSIONS)));
    Form form = form(query.text(AS, "json"));
    boolean diff = query.flag(DIFF);
    if (diff && form != Form.JSON) {
      throw ServiceException.invalidParameter(DIFF, "requires as=json");
    }
    boolean resolve = query.text(RESOLVE) == null || query.flag(RESOLVE);

    return new EffectiveQuestion(
        query,
        client,
        form,
        resolve,
        diff,
        asker.isIdentified() ? asker : null,
        query.text(ROLLOUTS) == null || query.flag(ROLLOUTS));
  }

  private static Form form(String text) {
    for (Form form : Form.values()) {
      if (form.name().toLowerCase(Locale.ROOT).equals(text)) {
        return form;
      }
    }
    throw ServiceException.invalidParameter(AS, "must be json, properties, yaml or flat");
  }

  private static List<String> profiles(@Nullable String text) {
    List<String> profiles = new ArrayList<>();
    for (String profile : split(text)) {
      if (!Client.isProfile(profile) || profiles.contains(profile)) {
        throw ServiceException.invalidParameter(
            PROFILE, "must be distinct comma-separated names, each " + Client.PROFILE_RULE);
      }
      profiles.add(profile);
    }
    if (profiles.size() > EffectiveLimits.PROFILES_MAX) {
      throw ServiceException.invalidParameter(
          PROFILE, "must have at most " + EffectiveLimits.PROFILES_MAX + " names");
    }
    return profiles;
  }

  private static SortedMap<String, String> labels(@Nullable String text) {
    SortedMap<String, String> labels = new TreeMap<>();
    for (String label : split(text)) {
      var matcher = LABEL.matcher(label);
      if (!matcher.matches() || labels.put(matcher.group(1), matcher.group(2)) != null) {
        throw ServiceException.invalidParameter(
            LABELS, "must be name=value pairs with distinct names, such as zone=a,tier=gold");
      }
    }
    if (labels.size() > EffectiveLimits.LABELS_MAX) {
      throw ServiceException.invalidParameter(
          LABELS, "must have at most " + EffectiveLimits.LABELS_MAX + " labels");
    }
    return labels;
  }

  private static List<String> items(@Nullable String text) {
    List<String> items = List.of(split(text));
    if (items.contains("") || items.size() > EffectiveLimits.LAYERS_MAX) {
      throw ServiceException.invalidParameter(
          ITEMS, "must be up to " + EffectiveLimits.LAYERS_MAX + " comma-separated item names");
    }
    return items;
  }

  private static List<String> extensions(@Nullable String text) {
    if (text == null) {
      return Client.EXTENSIONS;
    }
    if (!EXTENSION_LIST.matcher(text).matches()) {
      throw ServiceException.invalidParameter(
          EXTENSIONS, "must be 'none' or up to 16 file extensions, such as yaml,properties");
    }
    return text.equals("none") ? List.of() : Stream.of(split(text)).distinct().toList();
  }

  private static String[] split(@Nullable String text) {
    return text == null || text.isEmpty() ? new String[0] : text.split(",", -1);
  }

  /** What answers are kept under; none of its parts has a line end in it. */
  String key() {
    StringBuilder key = new StringBuilder("\neffective\n");
    key.append(client.namespace()).append('\n').append(client.app()).append('\n');
    client.profiles().forEach(profile -> key.append(profile).append(','));
    client
        .labels()
        .forEach((name, value) -> key.append('\n').append(name).append('=').append(value));
    key.append('\n').append(client.items()).append(client.extensions());
    return key.append('\n').append(form).append('\n').append(resolve).toString();
  }
}
