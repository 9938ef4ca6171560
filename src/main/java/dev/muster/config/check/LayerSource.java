package dev.muster.config.check;

import dev.muster.config.application.Outline;
import dev.muster.config.application.PreviewedChange;
import dev.muster.config.application.WorkBudget;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.merge.Template;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.parse.Section;
import dev.muster.config.item.Content;
import dev.muster.config.rights.ProcessAccess;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.format.Property;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The items of one state, as the check reads them. For one worker.
 *
 * <p>A secret keeps its includes, imports, profiles and references, because those decide whether a
 * configuration loads. A stand-in replaces its values, unless the caller may reveal them. Otherwise
 * a caller could test guesses of them with dry runs. Values that are shown to a caller come from a
 * source that is {@linkplain #hiding hiding} the secrets altogether.
 */
final class LayerSource {
  /** Matches a reference whose name is itself computed, such as <code>${db.${region}}</code>. */
  private static final Pattern COMPUTED_NAME = Pattern.compile("\\$\\{[^:}]*\\$\\{");

  final State state;
  final WorkBudget budget;
  private final String namespace;
  private final Secrets secrets;
  private final Function<String, @Nullable String> standIns;

  /** Selects the items that count as empty. */
  private final BiPredicate<String, Node> isHidden;

  /** The edits of a change whose items are empty in its preview. */
  private final Map<String, Preview.Edit> plannedSecrets;

  private final Map<List<?>, ParsedItem> readSecrets = new HashMap<>();
  private final IdentityHashMap<ParsedItem, Boolean> computesNames = new IdentityHashMap<>();

  /** Creates a source with the {@linkplain ChangeImpact.Terms stand-ins} of a change. */
  LayerSource(
      State state, String namespace, Secrets secrets, Function<String, @Nullable String> standIns) {
    this(state, namespace, secrets, standIns, (item, node) -> false, Map.of(), new WorkBudget());
  }

  /**
   * Returns the items before a change, of which those that are or become secrets count as empty.
   *
   * @param revealed the secrets that keep their content
   */
  static LayerSource hiding(
      PreviewedChange change, Set<String> revealed, Secrets secrets, WorkBudget budget) {
    BiPredicate<String, Node> isHidden =
        (item, node) ->
            (change.secrets().containsKey(item) || Content.of(node).isEncrypted())
                && !revealed.contains(item);
    return new LayerSource(
        change.before(), change.namespace(), secrets, item -> null, isHidden, Map.of(), budget);
  }

  private LayerSource(
      State state,
      String namespace,
      Secrets secrets,
      Function<String, @Nullable String> standIns,
      BiPredicate<String, Node> isHidden,
      Map<String, Preview.Edit> plannedSecrets,
      WorkBudget budget) {
    this.state = state;
    this.namespace = namespace;
    this.secrets = secrets;
    this.standIns = standIns;
    this.isHidden = isHidden;
    this.plannedSecrets = plannedSecrets;
    this.budget = budget;
  }

  /** Returns the items after a change. */
  LayerSource after(PreviewedChange change) {
    return new LayerSource(
        change.after(), namespace, secrets, standIns, isHidden, change.secrets(), budget);
  }

  /** Returns a search for the grants that processes lack to read these items. */
  ProcessAccess access() {
    Set<String> written = new HashSet<>(plannedSecrets.keySet());
    written.removeIf(item -> !Objects.requireNonNull(plannedSecrets.get(item)).writesSecret());
    return new ProcessAccess(state, namespace, this::read, written);
  }

  boolean isSecret(String item, Node node) {
    return plannedSecrets.containsKey(item) || Content.of(node).isEncrypted();
  }

  /** Parses an item by a client's rules. Throws a {@link SecretException} if decryption fails. */
  ParsedItem read(ClientSpec client, String item, Node node) {
    if (isHidden.test(item, node)) {
      return ParsedItem.EMPTY;
    } else if (!isSecret(item, node)) {
      return budget.read(client, item, node);
    }
    return readSecrets.computeIfAbsent(
        List.of(
            item,
            node.stat().modifiedRevision(),
            client.configServer() != null,
            client.envFiles().contains(item)),
        first -> {
          Preview.Edit planned = plannedSecrets.get(item);
          Content stored =
              planned == null ? Content.of(node) : Objects.requireNonNull(planned.content());
          Content plain =
              stored.isEncrypted()
                  ? stored.withData(secrets.decrypt(state, namespace, item, stored.data()), false)
                  : stored;
          ParsedItem parsed =
              budget.parsed(ParsedItemCache.SHARED.forClient(client).parse(item, plain));
          String standIn = standIns.apply(item);
          return standIn == null ? parsed : withoutValues(parsed, standIn);
        });
  }

  private static ParsedItem withoutValues(ParsedItem secret, String standIn) {
    List<Section> sections = new ArrayList<>();
    for (Section section : secret.sections()) {
      Map<String, Property> properties = new LinkedHashMap<>(section.properties());
      properties.replaceAll((key, property) ->
          Outline.selectsLayers(key) ? property : onlyReferences(property, standIn));
      sections.add(
          new Section(section.activation(), section.prefix(), properties, section.includes()));
    }
    return new ParsedItem(sections, secret.error(), secret.size());
  }

  private static Property onlyReferences(Property property, String standIn) {
    Template template = Template.of(property);
    List<String> keys = template == null ? List.of() : template.keys();
    // An item's name may itself look like a reference.
    String text = "secret-" + standIn.replace('$', '_');
    return property.withText(
        keys.stream().map("${%s}"::formatted).collect(Collectors.joining("", text, "")));
  }

  /** Returns whether a value from any layer can decide which key or file an item refers to. */
  boolean computesNames(ParsedItem item) {
    return item.size().references() > 0
        && computesNames.computeIfAbsent(
            item,
            first ->
                item.sections().stream()
                    .flatMap(section -> section.properties().entrySet().stream())
                    .anyMatch(entry -> isComputed(entry.getKey(), entry.getValue().value())));
  }

  private static boolean isComputed(String key, String value) {
    return Outline.selectsLayers(key) ? value.contains("${") : COMPUTED_NAME.matcher(value).find();
  }
}
