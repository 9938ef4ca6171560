package dev.muster.protocol.dns;

import dev.muster.service.discovery.PublicCatalog.Snapshot;
import dev.muster.store.core.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Decodes and validates queries, and encodes responses within their size limit. Uses no network,
 * clock or threads.
 */
final class Responder {
  /** The query types with their own metrics tag, which bounds its cardinality. */
  private static final Set<Integer> TAGGED_TYPES =
      Set.of(
          Type.A, Type.AAAA, Type.SRV, Type.TXT, Type.SOA, Type.NS, Type.CNAME, Type.ANY, Type.PTR);

  private static final int EDNS_VERSION = 0;

  /** The length of a chain of CNAMEs that a response follows. */
  private static final int CNAMES_MAX = 3;

  /** The bytes of a header, a question without its name, and an OPT record. */
  private static final int OVERHEAD_BYTES = 12 + 4 + 11;

  /** The bytes of an A record, which is the smallest answer. */
  private static final int ANSWER_BYTES_MIN = 16;

  private final DnsSettings settings;

  /** The longest domain comes first. Muster's own wins if both are the same. */
  private final List<AuthoritativeZone> zones = new ArrayList<>();

  Responder(DnsSettings settings, DoubleSupplier random) {
    this.settings = settings;
    zones.add(new MusterZone(settings, random));
    DnsSettings.Consul consul = settings.consul();
    if (consul != null) {
      zones.add(new ConsulZone(settings, consul, random));
    }
    zones.sort(Comparator.comparingInt(zone -> -zone.domain().labels()));
  }

  private Optional<AuthoritativeZone> zoneOf(Name name) {
    return zones.stream().filter(zone -> name.subdomain(zone.domain())).findFirst();
  }

  /**
   * A decoded query, valid or not.
   *
   * @param question null if it is missing or unreadable
   * @param opt null if the query does not use EDNS
   * @param rcode the validation error, or {@link Rcode#NOERROR} if the name should be looked up
   * @param bytesMax the maximum response size
   */
  record Query(
      Header header, @Nullable Record question, @Nullable OPTRecord opt, int rcode, int bytesMax) {
    String type() {
      if (question == null) {
        return "none";
      }
      return TAGGED_TYPES.contains(question.getType()) ? Type.string(question.getType()) : "other";
    }

    /** Returns how many records are worth drawing for the response. */
    int answersMax() {
      int nameBytes = question == null ? 0 : question.getName().length();
      return Math.max(
          DnsLimits.SAMPLE_MIN, (bytesMax - OVERHEAD_BYTES - nameBytes) / ANSWER_BYTES_MIN);
    }
  }

  /** An encoded response and the name of its rcode. */
  record Reply(Bytes bytes, String rcode) {}

  /**
   * Decodes a message.
   *
   * @return null if it has no complete header or is itself a response; replying to that could make
   *     two servers loop forever
   */
  @Nullable Query read(byte[] bytes, boolean udp) {
    Header header;
    try {
      header = new Header(bytes);
    } catch (IOException tooShort) {
      return null;
    }
    if (header.getFlag(Flags.QR)) {
      return null;
    }
    int bytesMax = udp ? DnsLimits.UDP_PAYLOAD_MIN : DnsLimits.TCP_PAYLOAD_MAX;
    if (header.getOpcode() != Opcode.QUERY) {
      return new Query(header, null, null, Rcode.NOTIMP, bytesMax);
    }
    Message message;
    try {
      message = new Message(bytes);
    } catch (IOException | RuntimeException malformed) {
      return new Query(header, null, null, Rcode.FORMERR, bytesMax);
    }
    Record question = message.getQuestion();
    List<Record> opts =
        message.getSection(Section.ADDITIONAL).stream()
            .filter(record -> record.getType() == Type.OPT)
            .toList();
    if (header.getCount(Section.QUESTION) != 1 || question == null || opts.size() > 1) {
      return new Query(header, null, null, Rcode.FORMERR, bytesMax);
    }
    OPTRecord opt = opts.isEmpty() ? null : (OPTRecord) opts.get(0);
    if (opt != null && udp) {
      int advertised = Math.max(opt.getPayloadSize(), DnsLimits.UDP_PAYLOAD_MIN);
      bytesMax = Math.min(advertised, settings.udpPayloadMax());
    }
    return new Query(header, question, opt, validate(question, opt), bytesMax);
  }

  private int validate(Record question, @Nullable OPTRecord opt) {
    if (opt != null && opt.getVersion() != EDNS_VERSION) {
      return Rcode.BADVERS;
    }
    int type = question.getType();
    boolean isInternetClass =
        question.getDClass() == DClass.IN || question.getDClass() == DClass.ANY;
    boolean transfer = type == Type.AXFR || type == Type.IXFR;
    return isInternetClass && !transfer && zoneOf(question.getName()).isPresent()
        ? Rcode.NOERROR
        : Rcode.REFUSED;
  }

  boolean isSlow(Query query, Snapshot snapshot) {
    Record question = query.question;
    return question != null
        && query.rcode == Rcode.NOERROR
        && zoneOf(question.getName())
            .orElseThrow()
            .isSlow(snapshot, question.getName(), query.answersMax());
  }

  Reply respond(Query query, Snapshot snapshot) {
    Record question = query.question;
    if (question == null || query.rcode != Rcode.NOERROR) {
      return reject(query, query.rcode);
    }
    Name name = question.getName();
    AuthoritativeZone zone = zoneOf(name).orElseThrow();
    MusterZone.LookupResult found =
        zone.find(snapshot, name, question.getType(), query.answersMax());
    List<Record> authority =
        found.answers().isEmpty() ? List.of(zone.soaRecord(snapshot)) : List.of();
    return encodeWithinLimit(query, followCnames(query, question, snapshot, found), authority);
  }

  /**
   * Appends the records of a CNAME's target if it is in one of this server's domains. A slow lookup
   * is left to the resolver, because this one may run on an event loop.
   */
  private MusterZone.LookupResult followCnames(
      Query query, Record question, Snapshot snapshot, MusterZone.LookupResult first) {
    MusterZone.LookupResult found = first;
    while (question.getType() != Type.CNAME
        && !found.answers().isEmpty()
        && found.answers().size() <= CNAMES_MAX
        && found.answers().get(found.answers().size() - 1) instanceof CNAMERecord alias) {
      Name target = alias.getTarget();
      AuthoritativeZone zone = zoneOf(target).orElse(null);
      if (zone == null
          || found.answers().stream().anyMatch(record -> record.getName().equals(target))
          || zone.isSlow(snapshot, target, query.answersMax())) {
        break;
      }
      var next = zone.find(snapshot, target, question.getType(), query.answersMax());
      if (next.answers().isEmpty()) {
        break;
      }
      found =
          new MusterZone.LookupResult(
              Rcode.NOERROR,
              Stream.concat(found.answers().stream(), next.answers().stream()).toList(),
              next.additional());
    }
    return found;
  }

  /** Returns an error response without records. */
  Reply reject(Query query, int rcode) {
    byte[] bytes = encode(query, rcode, List.of(), List.of(), List.of(), false);
    return new Reply(Bytes.wrap(bytes), Rcode.string(rcode));
  }

  /**
   * Fits a response into its size limit. Drops the additional records first, which the resolver can
   * query separately. Then drops answer records. If fewer than {@link DnsLimits#SAMPLE_MIN} are
   * left, sets TC, so that the resolver retries over TCP.
   */
  private Reply encodeWithinLimit(
      Query query, MusterZone.LookupResult found, List<Record> authority) {
    String rcode = Rcode.string(found.rcode());
    List<Record> answers = found.answers();
    byte[] bytes = encode(query, found.rcode(), answers, authority, found.additional(), false);
    if (bytes.length > query.bytesMax) {
      bytes = encode(query, found.rcode(), answers, authority, List.of(), false);
    }
    if (bytes.length > query.bytesMax) {
      int fitting = 0;
      int tooMany = answers.size();
      while (tooMany - fitting > 1) {
        int middle = (fitting + tooMany) >>> 1;
        if (truncated(query, found, middle).length <= query.bytesMax) {
          fitting = middle;
        } else {
          tooMany = middle;
        }
      }
      bytes = truncated(query, found, fitting);
    }
    return new Reply(Bytes.wrap(bytes), rcode);
  }

  private byte[] truncated(Query query, MusterZone.LookupResult found, int count) {
    List<Record> prefix = found.answers().subList(0, count);
    return encode(query, found.rcode(), prefix, List.of(), List.of(), count < DnsLimits.SAMPLE_MIN);
  }

  private byte[] encode(
      Query query,
      int rcode,
      List<Record> answers,
      List<Record> authority,
      List<Record> additional,
      boolean truncated) {
    Message message = new Message(query.header.getID());
    Header header = message.getHeader();
    header.setFlag(Flags.QR);
    header.setOpcode(query.header.getOpcode());
    header.setRcode(rcode & 0xF);
    if (query.header.getFlag(Flags.RD)) {
      header.setFlag(Flags.RD);
    }
    if (rcode == Rcode.NOERROR || rcode == Rcode.NXDOMAIN) {
      header.setFlag(Flags.AA);
    }
    if (truncated) {
      header.setFlag(Flags.TC);
    }
    if (query.question != null) {
      message.addRecord(query.question, Section.QUESTION);
    }
    answers.forEach(record -> message.addRecord(record, Section.ANSWER));
    authority.forEach(record -> message.addRecord(record, Section.AUTHORITY));
    additional.forEach(record -> message.addRecord(record, Section.ADDITIONAL));
    if (query.opt != null) {
      // No DO flag: the zone is unsigned.
      message.addRecord(
          new OPTRecord(settings.udpPayloadMax(), rcode >> 4, EDNS_VERSION), Section.ADDITIONAL);
    }
    return message.toWire();
  }
}
