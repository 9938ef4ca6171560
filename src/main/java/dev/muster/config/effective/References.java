package dev.muster.config.effective;

import dev.muster.config.effective.EffectiveException.Place;
import dev.muster.config.effective.Merge.Definition;
import dev.muster.format.Property;
import dev.muster.format.Property.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the references between merged properties. Each property is resolved once, so the work is
 * proportional to the output, which is limited.
 */
final class References {
  /**
   * A property's value after resolving its references.
   *
   * @param keys the keys that were looked up directly, including those nested in another key; empty
   *     for a literal value
   * @param unresolved references that stay as written
   * @param isSecret whether any part of the value comes from a secret item
   */
  record Resolved(
      String value, Kind kind, List<String> keys, List<String> unresolved, boolean isSecret) {
    static Resolved literal(Definition definition) {
      Property property = definition.property();
      return new Resolved(
          property.value(), property.kind(), List.of(), List.of(), definition.layer().isSecret());
    }
  }

  private final Function<String, @Nullable Definition> merged;
  private final Map<String, Resolved> resolved = new HashMap<>();

  /** The keys that are being resolved, outermost first. */
  private final Set<String> path = new LinkedHashSet<>();

  private long references;
  private long chars;

  References(Function<String, @Nullable Definition> merged) {
    this.merged = merged;
  }

  /** Resolves the references in a text that is not itself a property. */
  String interpolate(String text) {
    Template template = Template.of(new Property("", text, Kind.STRING, 0, 0));
    if (template == null) {
      return text;
    }
    StringBuilder out = new StringBuilder();
    write(template, out, new HashSet<>(), new HashSet<>());
    return out.toString();
  }

  /** Resolves a defined property and caches the result. */
  Resolved resolve(String key, Definition definition) {
    Resolved known = resolved.get(key);
    if (known != null) {
      return known;
    }
    Property property = definition.property();
    Template template = Template.of(property);
    Resolved result;
    if (template == null) {
      result = Resolved.literal(definition);
    } else {
      if (!path.add(key)) {
        throw cycle(key);
      }
      if (path.size() > EffectiveLimits.REFERENCE_DEPTH_MAX) {
        throw EffectiveException.tooLarge(
            "chained references", EffectiveLimits.REFERENCE_DEPTH_MAX);
      }
      Set<String> keys = new LinkedHashSet<>();
      Set<String> unresolved = new LinkedHashSet<>();
      StringBuilder out = new StringBuilder();
      write(template, out, keys, unresolved);
      path.remove(key);
      result =
          new Resolved(
              out.toString(),
              kind(property, template),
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
   * reference falls back to its default, it has the type of that literal.
   */
  private Kind kind(Property written, Template template) {
    Template.Part.Reference only = template.only();
    List<String> keys = only == null ? List.of() : only.key().keys();
    if (only == null || !keys.isEmpty() || only.key().parts().size() != 1) {
      return Kind.STRING;
    }
    Resolved target = resolved.get(((Template.Part.Text) only.key().parts().get(0)).text());
    if (target != null) {
      return target.kind();
    }
    String otherwise = only.otherwise() == null ? null : only.otherwise().asText();
    return written.kind() == Kind.REFERENCE && otherwise != null
        ? Kind.ofLiteral(otherwise)
        : Kind.STRING;
  }

  private void write(
      Template template, StringBuilder out, Set<String> keys, Set<String> unresolved) {
    for (Template.Part part : template.parts()) {
      if (part instanceof Template.Part.Text plain) {
        append(out, plain.text());
      } else {
        write((Template.Part.Reference) part, out, keys, unresolved);
      }
    }
  }

  private void write(
      Template.Part.Reference reference,
      StringBuilder out,
      Set<String> keys,
      Set<String> unresolved) {
    if (++references > EffectiveLimits.REFERENCES_MAX) {
      throw EffectiveException.tooLarge("references", EffectiveLimits.REFERENCES_MAX);
    }
    StringBuilder name = new StringBuilder();
    write(reference.key(), name, keys, new LinkedHashSet<>());
    String key = name.toString();
    keys.add(key);
    Definition target = merged.apply(key);
    if (target != null) {
      Resolved found = resolve(key, target);
      append(out, found.value()); // The target reports its own unresolved references.
    } else if (reference.otherwise() != null) {
      write(reference.otherwise(), out, keys, unresolved);
    } else {
      append(out, reference.written());
      unresolved.add(reference.written());
    }
  }

  private void append(StringBuilder out, String text) {
    chars += text.length();
    if (chars > EffectiveLimits.RESOLVED_CHARS_MAX) {
      throw EffectiveException.tooLarge(
          "characters in resolved values", EffectiveLimits.RESOLVED_CHARS_MAX);
    }
    out.append(text);
  }

  private EffectiveException cycle(String key) {
    List<String> keys = new ArrayList<>(path);
    List<String> cycle = new ArrayList<>(keys.subList(keys.indexOf(key), keys.size()));
    List<Place> places = new ArrayList<>();
    for (String step : cycle) {
      @Nullable Definition definition = merged.apply(step);
      if (definition != null) {
        places.add(new Place(definition.layer().item(), definition.property().line()));
      }
    }
    cycle.add(key);
    return EffectiveException.cycle("reference", cycle, places);
  }
}
