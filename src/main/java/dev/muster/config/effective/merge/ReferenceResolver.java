package dev.muster.config.effective.merge;

import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveException.ItemLine;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.merge.Merge.Definition;
import dev.muster.format.Property;
import dev.muster.format.Property.ValueKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the references between merged properties. Each property is resolved once, so the work is
 * proportional to the output, which is limited.
 */
public final class ReferenceResolver {
  /**
   * A property's value after resolving its references.
   *
   * @param keys the keys that were looked up directly, including those nested in another key; empty
   *     for a literal value
   * @param unresolved references that stay as written
   * @param isSecret whether any part of the value comes from a secret item
   */
  public record Resolved(
      String value, ValueKind kind, List<String> keys, List<String> unresolved, boolean isSecret) {
    static Resolved literal(Definition definition) {
      Property property = definition.property();
      return new Resolved(
          property.value(),
          definition.kindOf(property.value(), property.kind()),
          List.of(),
          List.of(),
          definition.layer().isSecret());
    }
  }

  private final Function<String, @Nullable Definition> merged;
  private final boolean allowsSelfReferences;

  /** Looks up the keys that the configuration does not define, before a default applies. */
  private final Function<String, Optional<String>> environment;

  private final Map<String, Resolved> resolved = new HashMap<>();

  /** The keys that are being resolved, outermost first. */
  private final Deque<String> resolving = new ArrayDeque<>();

  private long references;
  private long chars;

  /**
   * Creates a resolver for which {@code KEY=${KEY}} refers to an undefined key. Applications use
   * that form for a value from their environment.
   */
  public ReferenceResolver(Function<String, @Nullable Definition> merged) {
    this(merged, true, key -> Optional.empty());
  }

  private ReferenceResolver(
      Function<String, @Nullable Definition> merged,
      boolean allowsSelfReferences,
      Function<String, Optional<String>> environment) {
    this.environment = environment;
    this.merged = merged;
    this.allowsSelfReferences = allowsSelfReferences;
  }

  /** Creates a resolver that, like Config Server, reports {@code KEY=${KEY}} as a cycle. */
  static ReferenceResolver ofConfigServer(Function<String, @Nullable Definition> merged) {
    return new ReferenceResolver(merged, false, key -> Optional.empty());
  }

  /**
   * Resolves merged properties on a client, where a reference to an undefined key may name an
   * environment variable. The variable's value is literal text.
   *
   * @param onUnresolved gets the key and the text of each reference that stays as written
   */
  public static SortedMap<String, Property> resolveAll(
      SortedMap<String, Property> merged,
      Function<String, Optional<String>> environment,
      BiConsumer<String, String> onUnresolved) {
    List<Layer> layers = List.of(new Layer("", 0, "", 0, "", "", false, false, -1, merged, null));
    var resolver = new ReferenceResolver(key -> Definition.find(layers, key), true, environment);
    SortedMap<String, Property> values = new TreeMap<>(merged);
    values.replaceAll((key, written) -> {
      Resolved result = resolver.resolve(key, new Definition(layers.get(0), written, null));
      result.unresolved().forEach(reference -> onUnresolved.accept(key, reference));
      return written.withValue(result.value(), result.kind());
    });
    return values;
  }

  /** Resolves the references in a text that is not itself a property. */
  String interpolate(String text) {
    Template template = Template.of(new Property("", text, ValueKind.STRING, 0, 0));
    if (template == null) {
      return text;
    }
    StringBuilder out = new StringBuilder();
    expand(template, out, new HashSet<>(), new HashSet<>());
    return out.toString();
  }

  /** Resolves a defined property and caches the result. */
  public Resolved resolve(String key, Definition definition) {
    Resolved cached = resolved.get(key);
    if (cached != null) {
      return cached;
    }
    Property property = definition.property();
    // A .env file has references of its own kind.
    Template template = definition.layer().envText() == null ? Template.of(property) : null;
    Resolved result;
    if (template == null) {
      result = Resolved.literal(definition);
    } else {
      if (resolving.contains(key)) {
        throw cycle(key);
      }
      resolving.addLast(key);
      EffectiveException.checkLimit(
          "chained references", resolving.size(), EffectiveLimits.REFERENCE_DEPTH_MAX);
      Set<String> keys = new LinkedHashSet<>();
      Set<String> unresolved = new LinkedHashSet<>();
      StringBuilder out = new StringBuilder();
      expand(template, out, keys, unresolved);
      resolving.removeLast();
      result =
          new Resolved(
              out.toString(),
              definition.kindOf(out.toString(), kind(property, template)),
              List.copyOf(keys),
              List.copyOf(unresolved),
              definition.layer().isSecret()
                  || keys.stream()
                      .map(resolved::get)
                      .anyMatch(target -> target != null && target.isSecret()));
    }
    resolved.put(key, result);
    return result;
  }

  /**
   * Returns the type of a resolved value. A single reference has the type of its target. If a HOCON
   * reference falls back to its default, it has the type of that literal or reference.
   */
  private ValueKind kind(Property written, Template template) {
    Template.Part.Reference single = template.singleReference();
    List<String> keys = single == null ? List.of() : single.key().keys();
    if (single == null || !keys.isEmpty() || single.key().parts().size() != 1) {
      return ValueKind.STRING;
    }
    Resolved target = resolved.get(((Template.Part.Text) single.key().parts().get(0)).text());
    if (target != null) {
      return target.kind();
    }
    Template defaultValue = single.defaultValue();
    if (written.kind() != ValueKind.REFERENCE || defaultValue == null) {
      return ValueKind.STRING;
    }
    String literal = defaultValue.asText();
    return literal == null ? kind(written, defaultValue) : ValueKind.ofLiteral(literal);
  }

  private void expand(
      Template template, StringBuilder out, Set<String> keys, Set<String> unresolved) {
    for (Template.Part part : template.parts()) {
      if (part instanceof Template.Part.Text plain) {
        append(out, plain.text());
      } else {
        expand((Template.Part.Reference) part, out, keys, unresolved);
      }
    }
  }

  private void expand(
      Template.Part.Reference reference,
      StringBuilder out,
      Set<String> keys,
      Set<String> unresolved) {
    EffectiveException.checkLimit("references", ++references, EffectiveLimits.REFERENCES_MAX);
    StringBuilder name = new StringBuilder();
    expand(reference.key(), name, keys, new LinkedHashSet<>());
    String key = name.toString();
    keys.add(key);
    Definition target =
        allowsSelfReferences && key.equals(resolving.peekLast()) ? null : merged.apply(key);
    Optional<String> variable = target == null ? environment.apply(key) : Optional.empty();
    if (target != null) {
      Resolved found = resolve(key, target);
      append(out, found.value()); // The target reports its own unresolved references.
    } else if (variable.isPresent()) {
      append(out, variable.get());
    } else if (reference.defaultValue() != null) {
      expand(reference.defaultValue(), out, keys, unresolved);
    } else {
      append(out, reference.written());
      unresolved.add(reference.written());
    }
  }

  private void append(StringBuilder out, String text) {
    chars += text.length();
    EffectiveException.checkLimit(
        "characters in resolved values", chars, EffectiveLimits.RESOLVED_CHARS_MAX);
    out.append(text);
  }

  private EffectiveException cycle(String key) {
    List<String> keys = new ArrayList<>(resolving);
    List<String> cycle = new ArrayList<>(keys.subList(keys.indexOf(key), keys.size()));
    List<ItemLine> locations = new ArrayList<>();
    for (String step : cycle) {
      @Nullable Definition definition = merged.apply(step);
      if (definition != null) {
        locations.add(new ItemLine(definition.layer().item(), definition.property().line()));
      }
    }
    cycle.add(key);
    return EffectiveException.cycle("reference", cycle, locations);
  }
}
