package dev.muster.format.schema;

import dev.muster.format.FormatLimits;
import dev.muster.format.PropertyKey;
import dev.muster.format.Span;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Member;
import dev.muster.format.Value.Sequence;
import dev.muster.format.parse.SizeCounter;
import dev.muster.format.schema.SchemaCheck.Violation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Flat properties such as {@code a.b[0].c=1}, nested into a tree. Conflicts, such as a key with
 * both a value and children or a gap in a list, are reported as violations.
 */
record NestedProperties(Value root, List<Violation> conflicts) {
  /** A tree node under construction. Its children are keyed by name or by bracketed index. */
  private static final class Branch {
    private final Map<String, Branch> children = new LinkedHashMap<>();
    private final Span name;
    private @Nullable Value value;

    private Branch(Span name) {
      this.name = name;
    }
  }

  static NestedProperties of(Value flat) {
    List<Violation> conflicts = new ArrayList<>();
    Branch root = new Branch(flat.span());
    ((Mapping) flat)
        .members()
        .forEach((key, member) -> {
          Branch branch = root;
          List<String> segments = PropertyKey.split(key);
          if (segments.size() > FormatLimits.DEPTH_MAX) {
            throw SizeCounter.tooDeep(member.name());
          }
          for (String segment : segments) {
            branch = branch.children.computeIfAbsent(segment, name -> new Branch(member.name()));
          }
          branch.value = member.value();
        });
    return new NestedProperties(build(root, "", conflicts), List.copyOf(conflicts));
  }

  private static Value build(Branch branch, String pointer, List<Violation> conflicts) {
    Value value = branch.value;
    if (branch.children.isEmpty() && value != null) {
      return value;
    }
    if (value != null) {
      conflicts.add(
          new Violation(pointer, branch.name.line(), "This key has both a value and nested keys."));
    }
    long indexes = branch.children.keySet().stream().filter(PropertyKey::isIndex).count();
    if (indexes == 0) {
      Map<String, Member> members = new LinkedHashMap<>();
      branch.children.forEach((name, child) ->
          members.put(
              name,
              new Member(
                  child.name, build(child, pointer + "/" + JsonTrees.escape(name), conflicts))));
      return new Mapping(members, false, branch.name);
    }
    List<Value> items = new ArrayList<>();
    for (int i = 0; i < branch.children.size(); i++) {
      Branch child = branch.children.get("[" + i + "]");
      if (child == null) {
        conflicts.add(
            new Violation(
                pointer,
                branch.name.line(),
                indexes < branch.children.size()
                    ? "This key has both list elements and named keys."
                    : "The element [" + i + "] is missing, but later elements exist."));
        break;
      }
      items.add(build(child, pointer + "/" + i, conflicts));
    }
    return new Sequence(items, false, branch.name);
  }
}
