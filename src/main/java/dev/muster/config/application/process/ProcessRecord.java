package dev.muster.config.application.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.config.NodeCache;
import dev.muster.config.ProcessNodes;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the requests of a named client have shown about it. It is a node at {@code
 * /muster/processes/{namespace}/{client} {application}}, which is written when the client starts or
 * reads something new, and never for a repeated request. A client's reads that name no application
 * have a record of their own, with an empty application.
 *
 * <p>The data has lines of URL-encoded fields: the identity, and then one line per reading.
 *
 * @param readings by {@link Reading#key}
 * @param isPartial whether the client reads more than the record can hold
 * @param singleReadMillis when it last read, if only {@link SingleReads} are known of it
 */
public record ProcessRecord(
    Identity identity,
    Map<String, Reading> readings,
    boolean isPartial,
    @Nullable Long singleReadMillis) {
  /** Is stored like a label. No label has an empty name. */
  private static final String MAY_REGISTER = "";

  /** Is stored like a label too. */
  private static final String CREDENTIAL = " credential";

  private static final NodeCache<ProcessRecord> DECODED =
      new NodeCache<>(Heap.scaled(ProcessLimits.PENDING_MAX), ProcessRecord::decode);

  ProcessRecord(Identity identity, Map<String, Reading> readings, boolean isPartial) {
    this(identity, readings, isPartial, null);
  }

  /** How a client behaves, which decides what counts as evidence about it. */
  public enum Kind {
    /** One of Muster's own clients. It has a unique name, watches, and reports results. */
    OWN,
    /** Another product's client. Its name may stand for several processes on one host. */
    FOREIGN,
    /** Like {@link #FOREIGN}, but it reads only when it starts or is told to refresh. */
    READS_ONCE
  }

  /**
   * Who a client is.
   *
   * @param application empty if the request names none
   * @param address that of its first request; a client may reach the nodes through several proxies
   * @param labels what it reports about itself, for the selection of canaries
   * @param mayRegister whether its caller may register its application; null if that is not
   *     recorded
   * @param credential null if that is not recorded
   */
  public record Identity(
      String client,
      String application,
      String address,
      String protocol,
      Kind kind,
      Map<String, String> labels,
      @Nullable Boolean mayRegister,
      @Nullable Credential credential) {
    public Identity(String client, String application, String address, String protocol, Kind kind) {
      this(client, application, address, protocol, kind, Map.of(), null);
    }

    public Identity(
        String client,
        String application,
        String address,
        String protocol,
        Kind kind,
        Map<String, String> labels,
        @Nullable Boolean mayRegister) {
      this(client, application, address, protocol, kind, labels, mayRegister, null);
    }

    /** Returns a copy with the credential of a later request, if that is known. */
    public Identity with(@Nullable Credential later) {
      Credential next = later == null ? credential : later.after(credential);
      return new Identity(client, application, address, protocol, kind, labels, mayRegister, next);
    }

    /** Returns a copy that leaves the credential of a record as it is. */
    public Identity withoutCredential(boolean isRegistrar) {
      return new Identity(client, application, address, protocol, kind, labels, isRegistrar);
    }

    /** Returns the identity of the same client's reads that name no application. */
    public Identity withoutApplication() {
      return new Identity(client, "", address, protocol, kind, labels, mayRegister, credential);
    }

    /** Returns the application in a name such as {@code cart@host}, or an empty string. */
    public String applicationInName() {
      return InstanceJoin.applicationIn(client);
    }

    /** Returns whether one of its registrations was refused. */
    public boolean triesToRegister() {
      return credential != null && !credential.refusedService().isEmpty();
    }

    /** Returns whether it is known to lack the right to register, as on a developer's laptop. */
    public boolean isReader() {
      return Objects.equals(mayRegister, false);
    }

    /** Returns whether it is known to have that right. */
    public boolean isRegistrar() {
      return Objects.equals(mayRegister, true);
    }

    String nodeName() {
      return ProcessNodes.name(client, application);
    }
  }

  public static Path path(String namespace, Identity identity) {
    return NamespaceNodes.processes(namespace).trustedChild(identity.nodeName());
  }

  public static ProcessRecord of(Node node) {
    return DECODED.get(node);
  }

  public static boolean isEnded(Node node) {
    return ProcessNodes.isEnded(node);
  }

  /** Returns the nodes of a client's records. */
  public static Stream<Node> nodesOf(State state, String namespace, String client) {
    return ProcessNodes.of(state, namespace, client).stream();
  }

  boolean reads(String item) {
    for (Reading reading : readings.values()) {
      if (reading.revisions().containsKey(item)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the record already has a reading, so that it need not be written. */
  boolean covers(Reading reading) {
    Reading known = readings.get(reading.key());
    if (known == null) {
      return isPartial;
    }
    // A client that never returns cannot renew its delivery records, so its revisions belong here.
    return identity.kind == Kind.READS_ONCE
        ? known.revisions().equals(reading.revisions())
        : known.revisions().keySet().equals(reading.revisions().keySet());
  }

  /**
   * Returns a copy with a reading.
   *
   * @param isStart whether the client has just loaded it. A new effective configuration then
   *     replaces the others, because a restart under the same name may have changed the profiles. A
   *     client that still watches another adds it again with its next poll
   */
  ProcessRecord with(Reading reading, boolean isStart) {
    Map<String, Reading> all = new LinkedHashMap<>(readings);
    if (isStart && reading.isEffective() && !all.containsKey(reading.key())) {
      all.values().removeIf(Reading::isEffective);
    }
    all.put(reading.key(), reading);
    return all.size() > ProcessLimits.READINGS_MAX
        ? new ProcessRecord(identity, readings, true)
        : new ProcessRecord(identity, all, isPartial);
  }

  /**
   * Returns a copy with the labels and the rights that a client had as it restarted under its name.
   */
  ProcessRecord withLabelsOf(Identity other) {
    var relabelled =
        new Identity(
            identity.client,
            identity.application,
            identity.address,
            identity.protocol,
            identity.kind,
            other.labels,
            other.mayRegister,
            identity.credential);
    return new ProcessRecord(relabelled, readings, isPartial);
  }

  ProcessRecord withCredentialOf(Identity other) {
    return new ProcessRecord(identity.with(other.credential), readings, isPartial);
  }

  /** Encodes as many readings as fit. */
  Bytes encode() {
    StringBuilder lines = new StringBuilder();
    boolean isCut = isPartial;
    for (Reading reading : readings.values()) {
      List<String> fields = new ArrayList<>(List.of(reading.request()));
      fields.add(Integer.toString(reading.labels().size()));
      reading.labels().forEach((name, value) -> fields.addAll(List.of(name, value)));
      reading.revisions().forEach((item, at) -> fields.addAll(List.of(item, at.toString())));
      String line = line(fields);
      if (lines.length() + line.length() > ProcessLimits.RECORD_BYTES_MAX) {
        isCut = true;
      } else {
        lines.append(line);
      }
    }
    List<String> head =
        new ArrayList<>(
            List.of(
                identity.client,
                identity.application,
                identity.address,
                identity.protocol,
                identity.kind.name(),
                Boolean.toString(isCut)));
    Map<String, String> labels = new TreeMap<>(identity.labels);
    // This also drops a label of that name, with which a client could forge its credential.
    labels.compute(
        CREDENTIAL,
        (name, forged) -> identity.credential == null ? null : identity.credential.encode());
    labels.forEach((name, value) -> head.addAll(List.of(name, value)));
    if (identity.mayRegister != null) {
      head.addAll(List.of(MAY_REGISTER, identity.mayRegister.toString()));
    }
    return Bytes.utf8(line(head) + lines);
  }

  private static ProcessRecord decode(Node node) {
    List<List<String>> lines = node.data().utf8().lines().map(ProcessRecord::fields).toList();
    Map<String, Reading> readings = new LinkedHashMap<>();
    for (List<String> fields : lines.subList(1, lines.size())) {
      int labelsEnd = 2 + 2 * Integer.parseInt(fields.get(1));
      SortedMap<String, String> labels = new TreeMap<>();
      SortedMap<String, Long> revisions = new TreeMap<>();
      for (int i = 2; i < fields.size(); i += 2) {
        if (i < labelsEnd) {
          labels.put(fields.get(i), fields.get(i + 1));
        } else {
          revisions.put(fields.get(i), Long.parseLong(fields.get(i + 1)));
        }
      }
      Reading reading = new Reading(fields.get(0), labels, revisions);
      readings.put(reading.key(), reading);
    }
    List<String> head = lines.get(0);
    Map<String, String> ownLabels = new TreeMap<>();
    for (int i = 6; i < head.size(); i += 2) {
      ownLabels.put(head.get(i), head.get(i + 1));
    }
    String mayRegister = ownLabels.remove(MAY_REGISTER);
    String credential = ownLabels.remove(CREDENTIAL);
    return new ProcessRecord(
        new Identity(
            head.get(0),
            head.get(1),
            head.get(2),
            head.get(3),
            Kind.valueOf(head.get(4)),
            ownLabels,
            mayRegister == null ? null : Boolean.valueOf(mayRegister),
            credential == null ? null : Credential.decode(credential)),
        readings,
        Boolean.parseBoolean(head.get(5)),
        SingleReads.isMarked(node) ? node.stat().modifiedMillis() : null);
  }

  private static String line(List<String> fields) {
    return fields.stream()
        .map(field -> URLEncoder.encode(field, UTF_8))
        .collect(Collectors.joining(" ", "", "\n"));
  }

  private static List<String> fields(String line) {
    return Stream.of(line.split(" ", -1)).map(field -> URLDecoder.decode(field, UTF_8)).toList();
  }
}
