/**
 * An authoritative DNS server for service discovery, which serves one domain from this node's local
 * state. {@link dev.muster.protocol.dns.QueryName} parses names, {@link
 * dev.muster.protocol.dns.Zone} builds records, {@link dev.muster.protocol.dns.Responder} encodes
 * responses, and {@link dev.muster.protocol.dns.DnsServer} handles UDP and TCP. See {@code
 * docs/dns.md} for the naming scheme.
 */
@NullMarked
package dev.muster.protocol.dns;

import org.jspecify.annotations.NullMarked;
