package dev.muster.config.check;

import dev.muster.config.application.Outline;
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
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The items of one state, as the check reads them. For one worker.
 *
 * <p>A secret keeps its includes, imports, profiles and references, because those decide whether a
 * configuration loads. Its values are dropped. Otherwise a caller without the reveal permission
 * could test guesses of them with dry runs.
 */
final class LayerSource {
  /** Matches a reference whose name is itself computed, such as <code>${db.${region}}</code>. */
  private static final Pattern COMPUTED_NAME = Pattern.compile("\\$\\{[^:}]*\\$\\{");

  final State state;
  final WorkBudget budget;
  private final String namespace;
  private final Secrets secrets;
  private final boolean keepsSecretValues;

  /** The secrets that a change writes, which are empty in its preview. */
  private final Map<String, Content> plannedSecrets;

  private final Map<List<?>, ParsedItem> readSecrets = new HashMap<>();
  private final IdentityHashMap<ParsedItem, Boolean> computesNames = new IdentityHashMap<>();

  LayerSource(State state, String namespace, Secrets secrets) {
    this(state, namespace, secrets, false, Map.of(), new WorkBudget());
  }

  /** Returns the items as processes get them. Never use it to check a change or a dry run. */
  static LayerSource withSecretValues(State state, String namespace, Secrets secrets) {
    return new LayerSource(state, namespace, secrets, true, Map.of(), new WorkBudget());
  }

  private LayerSource(
      State state,
      String namespace,
      Secrets secrets,
      boolean keepsSecretValues,
      Map<String, Content> plannedSecrets,
      WorkBudget budget) {
    this.state = state;
    this.namespace = namespace;
    this.secrets = secrets;
    this.keepsSecretValues = keepsSecretValues;
    this.plannedSecrets = plannedSecrets;
    this.budget = budget;
  }

  /** Returns the items after some edits, or null if the state machine rejects one of those. */
  @Nullable LayerSource after(List<Preview.Edit> edits) {
    Map<String, Content> planned = new HashMap<>();
    State after = Preview.withoutDataBudget(state);
    // One at a time, because the edits together may exceed the size of a transaction.
    for (Preview.Edit edit : edits) {
      Content content = edit.content();
      if (content != null && edit.writesSecret()) {
        planned.put(edit.item(), content);
        content = content.withData(Bytes.EMPTY, false);
      }
      var result =
          Preview.of(
              after, namespace, List.of(new Preview.Edit(edit.item(), content, edit.metadata())));
      if (result.rejection() != null) {
        return null;
      }
      after = result.state();
    }
    return new LayerSource(after, namespace, secrets, false, planned, budget);
  }

  /** Returns a search for the grants that processes lack to read these items. */
  ProcessAccess access() {
    return new ProcessAccess(state, namespace, this::read, plannedSecrets.keySet());
  }

  boolean isSecret(String item, Node node) {
    return plannedSecrets.containsKey(item) || Content.of(node).isEncrypted();
  }

  /** Parses an item by a client's rules. Throws a {@link SecretException} if decryption fails. */
  ParsedItem read(ClientSpec client, String item, Node node) {
    if (!isSecret(item, node)) {
      return budget.read(client, item, node);
    }
    return readSecrets.computeIfAbsent(
        List.of(
            item,
            node.stat().modifiedRevision(),
            client.configServer() != null,
            client.envFiles().contains(item)),
        first -> {
          Content stored = plannedSecrets.getOrDefault(item, Content.of(node));
          Content plain =
              stored.isEncrypted()
                  ? stored.withData(secrets.decrypt(state, namespace, item, stored.data()), false)
                  : stored;
          ParsedItem parsed =
              budget.parsed(ParsedItemCache.SHARED.forClient(client).parse(item, plain));
          return keepsSecretValues ? parsed : withoutValues(parsed);
        });
  }

  private static ParsedItem withoutValues(ParsedItem secret) {
    List<Section> sections = new ArrayList<>();
    for (Section section : secret.sections()) {
      Map<String, Property> properties = new LinkedHashMap<>(section.properties());
      properties.replaceAll(
          (key, property) -> Outline.selectsLayers(key) ? property : onlyReferences(property));
      sections.add(
          new Section(section.activation(), section.prefix(), properties, section.includes()));
    }
    return new ParsedItem(sections, secret.error(), secret.size());
  }

  private static Property onlyReferences(Property property) {
    Template template = Template.of(property);
    List<String> keys = template == null ? List.of() : template.keys();
    return property.withText(
        keys.stream().map("${%s}"::formatted).collect(Collectors.joining("", "secret", "")));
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
