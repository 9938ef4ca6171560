package dev.muster.service.config.effective;

import dev.muster.access.permission.Verb;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.rollout.Rollout;
import dev.muster.service.Addresses;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.SecretAccess;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Answers a layer search's questions about its caller, and records what the search depends on. */
final class SearchTrace implements Viewer {
  final Recipient recipient;

  /** The items that the search has needed, even if they are missing. */
  final Set<String> items = new LinkedHashSet<>();

  /** The secrets that the search has asked for, and whether the caller may see each. */
  final Map<String, Boolean> secrets = new HashMap<>();

  final Set<String> stems = new HashSet<>();
  final Set<String> folders = new HashSet<>();

  private final Consumer<String> beforeRead;

  /** Creates a trace that calls a function before the search first parses an item. */
  SearchTrace(Recipient recipient, Consumer<String> beforeRead) {
    this.recipient = recipient;
    this.beforeRead = beforeRead;
  }

  @Override
  public boolean mayReveal(String item) {
    return secrets.computeIfAbsent(
        item,
        first ->
            SecretAccess.tryReveal(recipient.call(), new ItemKey(recipient.namespace(), item)));
  }

  @Override
  public void checkRead(String item) {
    recipient.call().require(Verb.READ, Addresses.item(recipient.namespace(), item));
    if (items.add(item)) {
      beforeRead.accept(item);
    }
  }

  @Override
  public void lookedFor(String stem) {
    stems.add(stem);
  }

  @Override
  public void listed(String name) {
    folders.add(name);
  }

  @Override
  public boolean receives(Rollout rollout) {
    return recipient.receives(rollout);
  }

  @Override
  public @Nullable String client() {
    return recipient.client();
  }
}
