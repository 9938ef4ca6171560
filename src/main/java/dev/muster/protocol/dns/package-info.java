/**
 * An authoritative DNS server that answers from this node's local state. See {@code
 * docs/guides/service-discovery.md} for the naming scheme.
 */
@NullMarked
package dev.muster.protocol.dns;

import org.jspecify.annotations.NullMarked;
