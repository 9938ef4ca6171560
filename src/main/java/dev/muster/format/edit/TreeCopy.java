package dev.muster.format.edit;

import dev.muster.format.FormatException;
import dev.muster.format.ParseStrings;
import dev.muster.format.PropertyKey;
import dev.muster.format.Span;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Member;
import dev.muster.format.Value.ScalarType;
import dev.muster.format.Value.Sequence;
import dev.muster.format.Values;
import dev.muster.format.edit.TreeEditor.NotInPlaceException;
import dev.muster.format.parse.Document;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Copies leaves from one YAML or JSON document into the text of another, for {@link KeyCopy}. */
final class TreeCopy {
  /** A scalar on one line, without an anchor, a tag or a block indicator. */
  private static final Pattern SELF_CONTAINED = Pattern.compile("[^&!|>\\r\\n][^\\r\\n]*");

  /** Also valid inside brackets or braces, where Spring's parser rejects {@code ?} too. */
  private static final Pattern FLOW_SAFE =
      Pattern.compile("[\"'][^\\r\\n]*|(?!:)[^&!|>?,\\[\\]{}\\r\\n]+");

  private static final Pattern ANCHOR = Pattern.compile("^&\\S+ +");

  /**
   * The keys to copy.
   *
   * @param replacements the source's values for those that the target has too. They stay in their
   *     place, even if one file nests the key and the other writes it with dots.
   */
  private record Selection(NavigableSet<String> keys, Map<String, Value> replacements) {}

  private final String sourceText;
  private final TreeEditor editor;

  private TreeCopy(String sourceText, Document target) {
    this.sourceText = sourceText;
    this.editor = new TreeEditor(target);
  }

  /**
   * Returns the target's text with the source's values for the keys. The caller must check the
   * result: where the two documents differ in structure, other keys may change too.
   */
  static String copy(@Nullable Document source, Document target, NavigableSet<String> keys) {
    Map<String, Value> replacements = new HashMap<>();
    Map<String, Value> existing = new HashMap<>();
    addLeaves("", source == null ? null : source.root(), keys, replacements);
    addLeaves("", target.root(), keys, existing);
    replacements.keySet().retainAll(existing.keySet());
    Selection selection = new Selection(keys, replacements);
    Value merged =
        Objects.requireNonNullElse(
            merge("", target.root(), source == null ? null : source.root(), selection),
            Values.mapping(Map.of()));
    TreeCopy copy = new TreeCopy(source == null ? "" : source.text(), target);
    try {
      copy.edit(target.root(), merged, new Span(0, target.text().length(), 1, 0), false);
      return copy.editor.result(merged);
    } catch (NotInPlaceException e) {
      throw new FormatException("The keys cannot be changed in place: " + e.getMessage() + ".");
    }
  }

  private static void addLeaves(
      String key, @Nullable Value value, Set<String> keys, Map<String, Value> leaves) {
    if (value != null && !Values.hasChildren(value) && keys.contains(key)) {
      leaves.put(key, value);
    }
    children(value)
        .forEach((name, child) -> addLeaves(PropertyKey.join(key, name), child, keys, leaves));
  }

  /** Returns the target's value with the source's selected leaves, or null if nothing is left. */
  private static @Nullable Value merge(
      String key, @Nullable Value target, @Nullable Value source, Selection selection) {
    String next = selection.keys.ceiling(key);
    if (next == null || !next.startsWith(key)) {
      return target;
    }
    boolean isSelected = next.equals(key);
    Value replacement = selection.replacements.get(key);
    if (replacement != null && target != null && !Values.hasChildren(target)) {
      return replacement;
    }
    if (isSelected && replacement == null && source != null && !Values.hasChildren(source)) {
      return source;
    }
    Map<String, Value> sources = children(source);
    Map<String, Value> targets = children(target);
    Set<String> names = new LinkedHashSet<>(targets.keySet());
    names.addAll(sources.keySet());
    Map<String, Member> merged = new LinkedHashMap<>();
    for (String name : names) {
      Value child =
          merge(PropertyKey.join(key, name), targets.get(name), sources.get(name), selection);
      if (child != null) {
        merged.put(name, new Member(child.span(), child));
      }
    }
    if (merged.isEmpty()) {
      return isSelected || !targets.isEmpty() ? null : target;
    }
    Value shape = targets.containsKey(merged.keySet().iterator().next()) ? target : source;
    if (shape instanceof Mapping && !(source instanceof Sequence)) {
      return Values.mapping(merged);
    }
    Sequence list = Values.sequence(merged.values().stream().map(Member::value).toList());
    if (shape instanceof Mapping || !children(list).keySet().equals(merged.keySet())) {
      throw new FormatException(
          "These elements cannot be copied by themselves. Select the whole list '%s'."
              .formatted(ParseStrings.shorten(key)));
    }
    return list;
  }

  /** Returns a mapping's members by name, or a sequence's elements by {@code [index]}. */
  private static Map<String, Value> children(@Nullable Value value) {
    Map<String, Value> children = new LinkedHashMap<>();
    if (value instanceof Mapping mapping) {
      mapping.members().forEach((name, member) -> children.put(name, member.value()));
    } else if (value instanceof Sequence sequence) {
      sequence.items().forEach(item -> children.put("[" + children.size() + "]", item));
    }
    return children;
  }

  @SuppressWarnings("ReferenceEquality") // merge returns the same instance for what it keeps.
  private void edit(Value old, Value merged, Span container, boolean inFlow)
      throws NotInPlaceException {
    if (old == merged) {
      return;
    }
    if (old instanceof Mapping before
        && merged instanceof Mapping after
        && Values.hasChildren(after)) {
      editMapping(before, after);
    } else if (old instanceof Sequence before
        && merged instanceof Sequence after
        && Values.hasChildren(before)
        && Values.hasChildren(after)) {
      editSequence(before, after.items());
    } else {
      // A collection replaces a value in the flow style.
      editor.replace(old, asWritten(merged, inFlow || Values.hasChildren(merged)), container);
    }
  }

  private void editMapping(Mapping before, Mapping after) throws NotInPlaceException {
    Map<String, Optional<Value>> changes = new LinkedHashMap<>();
    for (String name : before.members().keySet()) {
      if (after.members().containsKey(name)) {
        edit(before.get(name), after.get(name), before.span(), before.flow());
      } else {
        changes.put(name, Optional.empty());
      }
    }
    for (String name : after.members().keySet()) {
      if (!before.members().containsKey(name)) {
        changes.put(name, Optional.of(asWritten(after.get(name), before.flow())));
      }
    }
    if (!changes.isEmpty()) {
      editor.change(before, changes);
    }
  }

  private void editSequence(Sequence before, List<Value> after) throws NotInPlaceException {
    for (int i = 0; i < after.size(); i++) {
      if (i < before.items().size()) {
        edit(before.items().get(i), after.get(i), before.span(), before.flow());
      } else {
        editor.append(before, asWritten(after.get(i), before.flow()));
      }
    }
    if (after.size() < before.items().size()) {
      editor.truncate(before, after.size());
    }
  }

  /**
   * Makes the editor write a value of the source in its original spelling. Quoting {@code off} or
   * {@code 10_000} would change what an application's YAML 1.1 parser reads.
   */
  private Value asWritten(Value value, boolean inFlow) {
    if (value instanceof Mapping mapping) {
      Map<String, Member> members = new LinkedHashMap<>(mapping.members());
      members.replaceAll(
          (name, member) -> new Member(member.name(), asWritten(member.value(), inFlow)));
      return Values.mapping(members);
    }
    if (value instanceof Sequence sequence) {
      return Values.sequence(
          sequence.items().stream().map(item -> asWritten(item, inFlow)).toList());
    }
    String written =
        ANCHOR
            .matcher(sourceText.substring(value.span().start(), value.span().end()))
            .replaceFirst("");
    // The editor quotes only strings.
    return (inFlow ? FLOW_SAFE : SELF_CONTAINED).matcher(written).matches()
        ? Values.scalar(ScalarType.REFERENCE, written)
        : value;
  }
}
