/**
 * Configuration items as a key-value store with Consul's semantics: free key names, transactions,
 * sessions, advisory locks and user events.
 */
@NullMarked
package dev.muster.compat.consul.kv;

import org.jspecify.annotations.NullMarked;
