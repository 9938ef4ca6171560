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

  /** Also valid inside brackets or braces. */
  private static final Pattern FLOW_SAFE =
      Pattern.compile("[\"'][^\\r\\n]*|[^&!|>,\\[\\]{}\\r\\n]+");

  private final String sourceText;
  private final Pattern verbatim;
  private final TreeEditor editor;

  private TreeCopy(String sourceText, Pattern verbatim, Document target) {
    this.sourceText = sourceText;
    this.verbatim = verbatim;
    this.editor = new TreeEditor(target);
  }

  /**
   * Returns the target's text with the source's values for the keys. The caller must check the
   * result: where the two documents differ in structure, other keys may change too.
   */
  static String copy(@Nullable Document source, Document target, NavigableSet<String> keys) {
    Value merged =
        Objects.requireNonNullElse(
            merge("", target.root(), source == null ? null : source.root(), keys),
            Values.mapping(Map.of()));
    NotInPlaceException failure = null;
    for (Pattern verbatim : List.of(SELF_CONTAINED, FLOW_SAFE)) {
      try {
        TreeCopy copy = new TreeCopy(source == null ? "" : source.text(), verbatim, target);
        copy.edit(target.root(), merged, new Span(0, target.text().length(), 1, 0));
        return copy.editor.result(merged);
      } catch (NotInPlaceException e) {
        failure = e;
      }
    }
    throw new FormatException(
        "The keys cannot be changed in place: "
            + Objects.requireNonNull(failure).getMessage()
            + ".");
  }

  /** Returns the target's value with the source's selected leaves, or null if nothing is left. */
  private static @Nullable Value merge(
      String key, @Nullable Value target, @Nullable Value source, NavigableSet<String> keys) {
    String next = keys.ceiling(key);
    if (next == null || !next.startsWith(key)) {
      return target;
    }
    boolean isSelected = next.equals(key);
    if (isSelected && source != null && !Values.hasChildren(source)) {
      return source;
    }
    Map<String, Value> sources = children(source);
    Map<String, Value> targets = children(target);
    Set<String> names = new LinkedHashSet<>(targets.keySet());
    names.addAll(sources.keySet());
    Map<String, Member> merged = new LinkedHashMap<>();
    for (String name : names) {
      Value child = merge(PropertyKey.join(key, name), targets.get(name), sources.get(name), keys);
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
  private void edit(Value old, Value merged, Span container) throws NotInPlaceException {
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
      editor.replace(old, asWritten(merged), container);
    }
  }

  private void editMapping(Mapping before, Mapping after) throws NotInPlaceException {
    Map<String, Optional<Value>> changes = new LinkedHashMap<>();
    for (String name : before.members().keySet()) {
      if (after.members().containsKey(name)) {
        edit(before.get(name), after.get(name), before.span());
      } else {
        changes.put(name, Optional.empty());
      }
    }
    for (String name : after.members().keySet()) {
      if (!before.members().containsKey(name)) {
        changes.put(name, Optional.of(asWritten(after.get(name))));
      }
    }
    if (!changes.isEmpty()) {
      editor.change(before, changes);
    }
  }

  private void editSequence(Sequence before, List<Value> after) throws NotInPlaceException {
    for (int i = 0; i < after.size(); i++) {
      if (i < before.items().size()) {
        edit(before.items().get(i), after.get(i), before.span());
      } else {
        editor.append(before, asWritten(after.get(i)));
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
  private Value asWritten(Value value) {
    if (value instanceof Mapping mapping) {
      Map<String, Member> members = new LinkedHashMap<>(mapping.members());
      members.replaceAll((name, member) -> new Member(member.name(), asWritten(member.value())));
      return Values.mapping(members);
    }
    if (value instanceof Sequence sequence) {
      return Values.sequence(sequence.items().stream().map(this::asWritten).toList());
    }
    String written = sourceText.substring(value.span().start(), value.span().end());
    // The editor quotes only strings.
    return verbatim.matcher(written).matches()
        ? Values.scalar(ScalarType.REFERENCE, written)
        : value;
  }
}
