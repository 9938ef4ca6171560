package dev.muster.protocol.dns;

import dev.muster.service.discovery.PublicCatalog.Snapshot;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;

/** A domain that this server is authoritative for. Thread-safe. */
interface AuthoritativeZone {
  Name domain();

  /** Returns whether the lookup is too slow for an event loop (over about 2 ms). */
  boolean isSlow(Snapshot snapshot, Name name, int answersMax);

  /**
   * Looks up a name within the domain. Owner names preserve the question's case.
   *
   * @param answersMax the size of the random sample, if a service has more records
   */
  MusterZone.LookupResult find(Snapshot snapshot, Name name, int type, int answersMax);

  /** Returns the SOA record, which sets the negative-caching TTL (RFC 2308). */
  Record soaRecord(Snapshot snapshot);
}
