/**
 * Service discovery by DNS: an authoritative responder for one domain, over UDP and TCP, answering
 * from this node's local state. {@link dev.muster.protocol.dns.QueryName} says what names mean,
 * {@link dev.muster.protocol.dns.Zone} what is answered, {@link dev.muster.protocol.dns.Responder}
 * how, and {@link dev.muster.protocol.dns.DnsServer} is the network. What names look like is
 * documented in {@code docs/dns.md}.
 */
@NullMarked
package dev.muster.protocol.dns;

import org.jspecify.annotations.NullMarked;
