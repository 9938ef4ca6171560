package dev.muster.config.rights;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.TreeAddresses;
import dev.muster.access.permission.Verb;
import dev.muster.access.role.Authorizer;
import dev.muster.access.role.Roles;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.Credential;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.Processes;
import dev.muster.config.application.process.Reading;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.search.EncryptedValues;
import dev.muster.config.effective.search.LayerSearch;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.label.SharedLabel;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the grants that processes lack in one state, by running their layer searches with their own
 * rights. Processes with the same roles and the same request share one search. For one worker.
 */
public final class ProcessAccess {
  /** Decrypts and parses a secret by a client's rules. */
  @FunctionalInterface
  public interface SecretReader {
    ParsedItem read(ClientSpec client, String item, Node node);
  }

  private static final Authorizer AUTHORIZER = new Authorizer();

  /**
   * The searches of published items, by the node of a namespace's items. Every scan repeats them.
   */
  private static final Cache<Node, Map<List<?>, Set<String>>> PUBLISHED =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .expireAfterWrite(Duration.ofMinutes(5))
          .maximumSize(256)
          .build();

  private final State state;
  private final String namespace;
  private final SecretReader secrets;
  private final Set<String> plannedSecrets;

  /** The namespace whose grants count. For a Git label, that is the one with the source. */
  private final String owner;

  /** The last change to what a search depends on apart from the items. */
  private final long rulesRevision;

  private Map<List<?>, Set<String>> searched = new HashMap<>();

  /**
   * Prepares the checks.
   *
   * @param secrets a secret that it does not read counts as empty
   * @param plannedSecrets the items that count as secrets although a preview has them as plain ones
   */
  public ProcessAccess(
      State state, String namespace, SecretReader secrets, Set<String> plannedSecrets) {
    this.state = state;
    this.namespace = namespace;
    this.secrets = secrets;
    this.plannedSecrets = plannedSecrets;
    this.owner = SharedLabel.ownerOf(state, namespace);
    this.rulesRevision =
        Math.max(
            Processes.lastChange(state, Roles.PATH),
            Processes.lastChange(state, NamespaceNodes.path(namespace)));
  }

  /** Checks the published items, including what their secrets import. */
  public static ProcessAccess ofPublished(State state, String namespace, EffectiveConfigs configs) {
    SecretReader secrets = (client, item, node) -> configs.readSecret(state, client, item, node);
    var access = new ProcessAccess(state, namespace, secrets, Set.of());
    Node items = state.tree().find(NamespaceNodes.configs(namespace));
    if (items != null) {
      access.searched = PUBLISHED.get(items, any -> new ConcurrentHashMap<>());
    }
    return access;
  }

  /**
   * Groups processes by application, or else by client. If some may register their application, its
   * other readers are left out: a laptop or another team must not raise its alerts or stop its
   * commits.
   */
  public static Map<String, List<ClientProcess>> judged(Stream<ClientProcess> processes) {
    Map<String, List<ClientProcess>> groups = new TreeMap<>();
    for (ClientProcess each : processes.toList()) {
      String name = Objects.requireNonNullElse(each.application(), each.client());
      groups.computeIfAbsent(name, any -> new ArrayList<>()).add(each);
    }
    for (List<ClientProcess> group : groups.values()) {
      if (group.stream().anyMatch(each -> !each.isEnded() && each.identity().isRegistrar())) {
        group.removeIf(each -> !each.identity().triesToRegister() && each.identity().isReader());
      }
    }
    return groups;
  }

  /** Returns the grants that a process lacks to read its configuration, as {@code verb:address}. */
  public Set<String> missing(ClientProcess process, Credential credential, Identity caller) {
    Set<String> missing = new TreeSet<>();
    if (allows(caller, Verb.READ, ProcessAccess::allItems)
        && allows(caller, Verb.REVEAL, ProcessAccess::allItems)) {
      return missing;
    }
    for (ProcessRecord record : process.records()) {
      // Several processes on a host can share the record of the reads that name no application.
      Credential own = record.identity().credential();
      if (own != null && own.name().equals(credential.name())) {
        for (var reading : record.readings().entrySet()) {
          List<?> key = List.of(rulesRevision, caller.roles(), own.decrypts(), reading.getKey());
          missing.addAll(
              searched.computeIfAbsent(
                  key, any -> new Search(caller).run(reading.getValue(), own.decrypts())));
        }
      }
    }
    return missing;
  }

  public boolean allowsOnItem(Identity caller, Verb verb, String item) {
    return allows(caller, verb, in -> TreeAddresses.ofItem(in, item));
  }

  private static Address allItems(String namespace) {
    return Address.of(TreeAddresses.NAMESPACES, namespace, TreeAddresses.CONFIGS);
  }

  public boolean allows(Identity caller, Verb verb, Function<String, Address> inNamespace) {
    return AUTHORIZER.isAllowed(state, caller, verb, inNamespace.apply(owner))
        || AUTHORIZER.isAllowed(state, caller, verb, inNamespace.apply(namespace));
  }

  /** One read, which notes each missing grant instead of failing at the first. */
  private final class Search implements Viewer {
    private final Identity caller;
    private final Set<String> missing = new HashSet<>();
    private boolean hasReadSecret;

    Search(Identity caller) {
      this.caller = caller;
    }

    Set<String> run(Reading reading, boolean decrypts) {
      ClientSpec client = reading.spec(namespace);
      if (client == null) {
        String item = reading.revisions().firstKey();
        Node node = Configs.find(state, namespace, item);
        if (node != null) {
          checkRead(item);
          checkSecret(item, node);
        }
        return missing;
      }
      try {
        for (Layer layer :
            LayerSearch.find(state, client, this, (item, node) -> read(client, item, node))
                .layers()) {
          if (decrypts && client.configServer() != null && EncryptedValues.count(layer) > 0) {
            check(Verb.REVEAL, layer.item());
          }
        }
      } catch (MusterException broken) {
        // The process's own search ends here too, and no grant would help it.
      }
      return missing;
    }

    private ParsedItem read(ClientSpec client, String item, Node node) {
      if (!checkSecret(item, node)) {
        return ParsedItemCache.SHARED.forClient(client).get(item, node);
      }
      ParsedItem secret = secrets.read(client, item, node);
      hasReadSecret = true;
      return secret;
    }

    /** Returns whether an item is a secret, and if so requires the grant to reveal it. */
    private boolean checkSecret(String item, Node node) {
      boolean isSecret = plannedSecrets.contains(item) || Content.of(node).isEncrypted();
      if (isSecret) {
        check(Verb.REVEAL, item);
      }
      return isSecret;
    }

    private void check(Verb verb, String item) {
      if (!allowsOnItem(caller, verb, item)) {
        // A placeholder can put a secret's value into the name of an import.
        boolean mayQuoteSecret = hasReadSecret && Configs.find(state, namespace, item) == null;
        missing.add(
            verb.text()
                + (mayQuoteSecret
                    ? " on an import that does not exist"
                    : ":" + TreeAddresses.ofItem(owner, item)));
      }
    }

    @Override
    public void checkRead(String item) {
      check(Verb.READ, item);
    }

    @Override
    public boolean mayReveal(String item) {
      return true; // The reader checks.
    }
  }
}
