/**
 * An authoritative DNS server that answers from this node's local state. See {@code
 * docs/reference/dns.md} for the naming scheme.
 */
@NullMarked
package dev.muster.protocol.dns;

import org.jspecify.annotations.NullMarked;
